package dev.gyre.stream.codec;

/** Writes and reads arrays of primitives, each as its length followed by its elements. */
final class PrimitiveArrays {
    private PrimitiveArrays() {}

    static void writeBooleans(boolean[] values, BytesOut out) {
        out.writeVarint(values.length);
        for (boolean value : values) {
            out.writeByte(value ? 1 : 0);
        }
    }

    static boolean[] readBooleans(BytesIn in) {
        var values = new boolean[in.readCount(1)];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readVarint(0, 1, "a boolean") == 1;
        }
        return values;
    }

    static void writeShorts(short[] values, BytesOut out) {
        out.writeVarint(values.length);
        for (short value : values) {
            out.writeZigzag(value);
        }
    }

    static short[] readShorts(BytesIn in) {
        var values = new short[in.readCount(1)];
        for (int i = 0; i < values.length; i++) {
            values[i] = (short) in.readZigzag(Short.MIN_VALUE, Short.MAX_VALUE, "a short");
        }
        return values;
    }

    static void writeInts(int[] values, BytesOut out) {
        out.writeVarint(values.length);
        for (int value : values) {
            out.writeInt(value);
        }
    }

    static int[] readInts(BytesIn in) {
        var values = new int[in.readCount(Integer.BYTES)];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readInt();
        }
        return values;
    }

    static void writeLongs(long[] values, BytesOut out) {
        out.writeVarint(values.length);
        for (long value : values) {
            out.writeLong(value);
        }
    }

    static long[] readLongs(BytesIn in) {
        var values = new long[in.readCount(Long.BYTES)];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readLong();
        }
        return values;
    }

    static void writeFloats(float[] values, BytesOut out) {
        out.writeVarint(values.length);
        for (float value : values) {
            out.writeInt(Float.floatToRawIntBits(value));
        }
    }

    static float[] readFloats(BytesIn in) {
        var values = new float[in.readCount(Float.BYTES)];
        for (int i = 0; i < values.length; i++) {
            values[i] = Float.intBitsToFloat(in.readInt());
        }
        return values;
    }

    static void writeDoubles(double[] values, BytesOut out) {
        out.writeVarint(values.length);
        for (double value : values) {
            out.writeDouble(value);
        }
    }

    static double[] readDoubles(BytesIn in) {
        var values = new double[in.readCount(Double.BYTES)];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readDouble();
        }
        return values;
    }
}
