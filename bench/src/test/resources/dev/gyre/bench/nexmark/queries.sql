-- The expected result of each query, as a view of the same name. The dialect is SQLite's.
-- Times are milliseconds since 1970, and the division of integers truncates.

CREATE TABLE person (id INTEGER PRIMARY KEY, name, emailAddress, creditCard, city, state, dateTime, extra);
CREATE TABLE auction (id INTEGER PRIMARY KEY, itemName, description, initialBid, reserve, dateTime, expires, seller, category, extra);
CREATE TABLE bid (auction, bidder, price, channel, url, dateTime, extra);
CREATE TABLE side_input (key INTEGER PRIMARY KEY, value);

CREATE VIEW described_bid AS
SELECT *,
       printf('%d.%03d', price * 908 / 1000, price * 908 % 1000) AS euros,
       date(dateTime / 1000, 'unixepoch') AS day,
       strftime('%H:%M', dateTime / 1000, 'unixepoch') AS minute,
       CAST(strftime('%H', dateTime / 1000, 'unixepoch') AS INTEGER) AS hour,
       price < 10000 AS low,
       price BETWEEN 10000 AND 999999 AS medium,
       price >= 1000000 AS high
FROM bid;

CREATE VIEW sale AS
SELECT * FROM (
    SELECT a.*, b.auction, b.bidder, b.price, b.channel, b.url, b.dateTime AS bidTime, b.extra AS bidExtra,
           row_number() OVER (PARTITION BY a.id ORDER BY b.price DESC, b.dateTime, b.extra) AS place
    FROM auction a JOIN bid b ON b.auction = a.id AND b.dateTime BETWEEN a.dateTime AND a.expires)
WHERE place = 1;

CREATE VIEW q0 AS
SELECT auction, bidder, price, dateTime, extra FROM bid;

CREATE VIEW q1 AS
SELECT auction, bidder, euros, dateTime, extra FROM described_bid;

CREATE VIEW q2 AS
SELECT auction, price FROM bid WHERE auction % 123 = 0;

CREATE VIEW q3 AS
SELECT p.name, p.city, p.state, a.id
FROM auction a JOIN person p ON p.id = a.seller
WHERE a.category = 10 AND p.state IN ('OR', 'ID', 'CA');

CREATE VIEW q4 AS
SELECT category, sum(price) / count(*) FROM sale GROUP BY category;

CREATE VIEW q5 AS
WITH counts AS (
    SELECT (dateTime / 2000 - slides.column1) * 2000 AS start, auction, count(*) AS bids
    FROM bid, (VALUES (0), (1), (2), (3), (4)) AS slides
    GROUP BY start, auction)
SELECT start, auction, bids
FROM (SELECT *, max(bids) OVER (PARTITION BY start) AS most FROM counts)
WHERE bids = most;

CREATE VIEW q6 AS
SELECT seller, sum(price) OVER latest / count(*) OVER latest
FROM sale
WINDOW latest AS (PARTITION BY seller ORDER BY expires, id ROWS 9 PRECEDING);

CREATE VIEW q7 AS
SELECT auction, bidder, price, dateTime, extra
FROM (SELECT *, max(price) OVER (PARTITION BY dateTime / 10000) AS highest FROM bid)
WHERE price = highest;

CREATE VIEW q8 AS
SELECT DISTINCT p.id, p.name, p.dateTime / 10000 * 10000
FROM person p JOIN auction a ON a.seller = p.id AND a.dateTime / 10000 = p.dateTime / 10000;

CREATE VIEW q9 AS
SELECT id, itemName, description, initialBid, reserve, dateTime, expires, seller, category, extra,
       auction, bidder, price, channel, url, bidTime, bidExtra
FROM sale;

-- The folder of the file, and the line.
CREATE VIEW q10 AS
SELECT 'dt=' || day || '/hm=' || replace(minute, ':', '-'), concat_ws(',', auction, bidder, price, dateTime, extra)
FROM described_bid;

CREATE VIEW q11 AS
WITH gaps AS (
    SELECT bidder, dateTime, dateTime - lag(dateTime) OVER (PARTITION BY bidder ORDER BY dateTime) AS gap FROM bid),
sessions AS (
    SELECT *, count(*) FILTER (WHERE gap >= 10000) OVER (PARTITION BY bidder ORDER BY dateTime) AS session FROM gaps)
SELECT bidder, count(*), min(dateTime), max(dateTime) + 10000 FROM sessions GROUP BY bidder, session;

-- The windows depend on the clock, but the sum over each bidder's windows does not.
CREATE VIEW q12 AS
SELECT bidder, count(*) FROM bid GROUP BY bidder;

CREATE VIEW q13 AS
SELECT auction, bidder, price, dateTime, value FROM bid JOIN side_input ON key = auction % 10000;

CREATE VIEW q14 AS
SELECT auction, bidder, euros,
       CASE WHEN hour BETWEEN 8 AND 18 THEN 'dayTime' WHEN hour IN (7, 19) THEN 'otherTime' ELSE 'nightTime' END,
       dateTime, extra, length(extra) - length(replace(extra, 'c', ''))
FROM described_bid
WHERE price * 908 > 1000000 * 1000 AND price * 908 < 50000000 * 1000;

CREATE VIEW q15 AS
SELECT day, count(*), sum(low), sum(medium), sum(high),
       count(DISTINCT bidder), count(DISTINCT iif(low, bidder, NULL)),
       count(DISTINCT iif(medium, bidder, NULL)), count(DISTINCT iif(high, bidder, NULL)),
       count(DISTINCT auction), count(DISTINCT iif(low, auction, NULL)),
       count(DISTINCT iif(medium, auction, NULL)), count(DISTINCT iif(high, auction, NULL))
FROM described_bid GROUP BY day;

CREATE VIEW q16 AS
SELECT channel, day, max(minute), count(*), sum(low), sum(medium), sum(high),
       count(DISTINCT bidder), count(DISTINCT iif(low, bidder, NULL)),
       count(DISTINCT iif(medium, bidder, NULL)), count(DISTINCT iif(high, bidder, NULL)),
       count(DISTINCT auction), count(DISTINCT iif(low, auction, NULL)),
       count(DISTINCT iif(medium, auction, NULL)), count(DISTINCT iif(high, auction, NULL))
FROM described_bid GROUP BY channel, day;

CREATE VIEW q17 AS
SELECT auction, day, count(*), sum(low), sum(medium), sum(high), min(price), max(price), sum(price) / count(*), sum(price)
FROM described_bid GROUP BY auction, day;

CREATE VIEW q18 AS
SELECT auction, bidder, price, channel, url, dateTime, extra
FROM (SELECT *, row_number() OVER (PARTITION BY bidder, auction ORDER BY dateTime DESC, price DESC, extra DESC) AS place FROM bid)
WHERE place = 1;

CREATE VIEW q19 AS
SELECT *
FROM (SELECT *, row_number() OVER (PARTITION BY auction ORDER BY price DESC, dateTime, extra) AS place FROM bid)
WHERE place <= 10;

CREATE VIEW q20 AS
SELECT b.*, a.* FROM bid b JOIN auction a ON a.id = b.auction WHERE a.category = 10;

CREATE VIEW q21 AS
WITH known (name, id) AS (VALUES ('apple', '0'), ('google', '1'), ('facebook', '2'), ('baidu', '3')),
marked AS (SELECT *, nullif(instr(url, '&channel_id='), 0) AS mark FROM bid)
SELECT auction, bidder, price, channel, coalesce(id, substr(url, mark + length('&channel_id='))) AS channelId
FROM marked LEFT JOIN known ON name = lower(channel)
WHERE channelId IS NOT NULL;

CREATE VIEW q22 AS
SELECT auction, bidder, price, channel, parts ->> 3, parts ->> 4, parts ->> 5
FROM (SELECT *, '["' || replace(url, '/', '","') || '"]' AS parts FROM bid);
