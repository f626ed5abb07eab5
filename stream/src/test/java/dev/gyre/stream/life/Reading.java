package dev.gyre.stream.life;

/**
 * A record of the {@link ReadingsJob}.
 *
 * @param number the position among all readings
 * @param isStraggler whether it repeats the sensor and the timestamp of an earlier reading, and so may be late
 */
record Reading(int number, long sensor, long time, boolean isStraggler) {
    int partition() {
        return number % Readings.PARTITIONS;
    }
}
