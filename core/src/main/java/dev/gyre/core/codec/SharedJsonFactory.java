package dev.gyre.core.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import java.io.IOException;
import java.io.InputStream;

/**
 * A factory in which a document with colliding keys does not harm later documents.
 *
 * <p>Jackson's byte parsers share a table of keys, and refuse a document whose keys fill its spill area. The area stays
 * full, so that ordinary documents are then refused too, or fail with an index out of bounds. This factory replaces such
 * a table. Turning the check off instead would let a megabyte of colliding keys take seconds.
 */
public final class SharedJsonFactory extends JsonFactory {
    private static final long serialVersionUID = 1;

    /** Up to this size, Jackson enlarges a table whose spill area is full. */
    private static final int MAX_SMALL_BUCKETS = 1024;

    /** The spill area has one entry for four buckets, and a table is replaced when half of them are used. */
    private static final int BUCKETS_PER_SPILL = 8;

    private transient volatile ByteQuadsCanonicalizer keys = ByteQuadsCanonicalizer.createRoot();

    /** Creates a factory with the settings of another, and without a codec. */
    public SharedJsonFactory(JsonFactory settings) {
        super(settings, null);
    }

    @Override
    public JsonFactory copy() {
        return new SharedJsonFactory(this);
    }

    @Override
    public String getFormatName() {
        return FORMAT_NAME_JSON;
    }

    @Override
    protected JsonParser _createParser(byte[] data, int offset, int length, IOContext context) throws IOException {
        streamReadConstraints().validateDocumentLength(length);
        return parserOf(new ByteSourceJsonBootstrapper(context, data, offset, length));
    }

    @Override
    protected JsonParser _createParser(InputStream in, IOContext context) throws IOException {
        try {
            return parserOf(new ByteSourceJsonBootstrapper(context, in));
        } catch (IOException | RuntimeException e) {
            if (context.isResourceManaged()) {
                in.close();
            }
            throw e;
        }
    }

    private JsonParser parserOf(ByteSourceJsonBootstrapper source) throws IOException {
        var table = keys.makeChild(_factoryFeatures); // only a child has these counts
        if (table.bucketCount() > MAX_SMALL_BUCKETS
                && table.spilloverCount() > table.bucketCount() / BUCKETS_PER_SPILL) {
            keys = ByteQuadsCanonicalizer.createRoot();
        }
        return source.constructParser(_parserFeatures, _objectCodec, keys, _rootCharSymbols, _factoryFeatures);
    }
}
