package dev.gyre.core.inspection;

import dev.gyre.core.inspection.ClassFile.Member;
import dev.gyre.core.inspection.ClassFile.Use;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads a {@link ClassFile} (JVMS chapter 4).
 *
 * <p>The JDK's own reader needs Java 24, and ASM refuses class files that are newer than itself. This reader ignores
 * the version and skips unknown attributes. It depends only on the kinds of constants and the lengths of instructions,
 * which have been the same since Java 11.
 */
final class ClassFileReader {
    private static final int HEADER_BYTES = 8;
    private static final int METHOD_HANDLE = 15;

    private static final int ILOAD = 0x15;
    private static final int ILOAD_0 = 0x1a;
    private static final int ALOAD_0 = 0x2a;
    private static final int ALOAD_3 = 0x2d;
    private static final int IINC = 0x84;
    private static final int TABLESWITCH = 0xaa;
    private static final int LOOKUPSWITCH = 0xab;
    private static final int IRETURN = 0xac;
    private static final int RETURN = 0xb1;
    private static final int GETSTATIC = 0xb2;
    private static final int GETFIELD = 0xb4;
    private static final int PUTFIELD = 0xb5;
    private static final int INVOKEVIRTUAL = 0xb6;
    private static final int INVOKESPECIAL = 0xb7;
    private static final int INVOKEINTERFACE = 0xb9;
    private static final int INVOKEDYNAMIC = 0xba;
    private static final int WIDE = 0xc4;

    /** The length of each instruction by its opcode, in rows of 32. Those of variable length have 0. */
    private static final String LENGTHS = "11111111111111112323322222111111"
            + "11111111111111111111112222211111"
            + "11111111111111111111111111111111"
            + "11111111111111111111111111111111"
            + "11113111111111111111111113333333"
            + "33333333320011111133333335532311"
            + "3311043355";

    private final ByteBuffer in;
    /** The offset of each constant, after its tag. */
    private final int[] constants;
    /** For each bootstrap method, the method that its lambda calls, if it creates one. */
    private final List<Optional<Member>> lambdaBodies = new ArrayList<>();

    private ClassFileReader(byte[] bytes) {
        in = ByteBuffer.wrap(bytes).position(HEADER_BYTES);
        constants = new int[in.getChar()];
    }

    static ClassFile read(byte[] bytes) throws IOException {
        try {
            return new ClassFileReader(bytes).readClass();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("the class file is damaged or has an unknown format", e);
        }
    }

    private ClassFile readClass() throws IOException {
        readConstants();
        skip(2); // access flags
        var name = className(next());
        var supertypes = new ArrayList<String>();
        int superclass = next();
        if (superclass != 0) {
            supertypes.add(className(superclass));
        }
        for (int count = next(); count > 0; count--) {
            supertypes.add(className(next()));
        }
        readMembers(); // fields
        var members = readMembers();
        var attributes = readAttributes();
        Optional.ofNullable(attributes.get("BootstrapMethods")).ifPresent(this::readBootstrapMethods);
        var methods = new LinkedHashMap<String, List<Use>>();
        members.forEach((signature, code) ->
                methods.put(signature, code.map(this::readCode).orElse(List.of())));
        var accessors = new LinkedHashMap<String, List<String>>();
        members.forEach((signature, code) ->
                code.flatMap(this::accessedFields).ifPresent(fields -> accessors.put(signature, fields)));
        var source = attributes.get("SourceFile");
        return new ClassFile(
                name, source == null ? "Unknown Source" : text(at(source)), supertypes, methods, accessors);
    }

    private void readConstants() throws IOException {
        int index = 1;
        while (index < constants.length) {
            int tag = in.get();
            constants[index++] = in.position();
            switch (tag) {
                case 1 -> skip(next()); // text
                case 7, 8, 16, 19, 20 -> skip(2); // one reference
                case METHOD_HANDLE -> skip(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> skip(4); // a number or two references
                case 5, 6 -> { // a long or a double, which takes two entries
                    skip(8);
                    index++;
                }
                default -> throw new IOException("the class file has a constant of the unknown kind " + tag);
            }
        }
    }

    /** Returns the offset of each member's code by its signature. */
    private Map<String, Optional<Integer>> readMembers() {
        var members = new LinkedHashMap<String, Optional<Integer>>();
        for (int count = next(); count > 0; count--) {
            skip(2); // access flags
            var signature = text(next()) + text(next());
            members.put(signature, Optional.ofNullable(readAttributes().get("Code")));
        }
        return members;
    }

    /** Returns the offset of each attribute's content by its name. */
    private Map<String, Integer> readAttributes() {
        var attributes = new LinkedHashMap<String, Integer>();
        for (int count = next(); count > 0; count--) {
            var name = text(next());
            int length = in.getInt();
            attributes.put(name, in.position());
            skip(length);
        }
        return attributes;
    }

    private void readBootstrapMethods(int offset) {
        in.position(offset);
        for (int count = next(); count > 0; count--) {
            boolean isLambda = handle(next()).owner().equals("java/lang/invoke/LambdaMetafactory");
            int arguments = next();
            lambdaBodies.add(isLambda ? Optional.of(handle(at(in.position() + 2))) : Optional.empty());
            skip(2 * arguments);
        }
    }

    private List<Use> readCode(int offset) {
        in.position(offset + 4); // after the sizes of the stack and the locals
        int length = in.getInt();
        int start = in.position();
        skip(length);
        skip(8 * next()); // exception handlers
        var lines = readLines();
        var uses = new ArrayList<Use>();
        int line = 0;
        for (int pc = 0; pc < length; pc += instructionLength(start, pc)) {
            line = lines.getOrDefault(pc, line);
            use(start + pc, line).ifPresent(uses::add);
        }
        return uses;
    }

    /** Returns the fields of a method that is one of the {@link ClassFile#accessors}. */
    private Optional<List<String>> accessedFields(int offset) {
        int pc = offset + 8; // after the sizes of the stack, the locals and the code
        if (opcode(pc) == ALOAD_0 && opcode(pc + 1) == GETFIELD) {
            boolean isReturned = opcode(pc + 4) >= IRETURN && opcode(pc + 4) < RETURN;
            return isReturned ? Optional.of(List.of(member(at(pc + 2)).name())) : Optional.empty();
        }
        if (opcode(pc) == ALOAD_0
                && opcode(pc + 1) == INVOKESPECIAL
                && member(at(pc + 2)).owner().equals("java/lang/Record")) {
            pc += 4;
        }
        var fields = new ArrayList<String>();
        int lastParameter = 0;
        while (opcode(pc) == ALOAD_0 && opcode(pc + 1) >= ILOAD && opcode(pc + 1) <= ALOAD_3) {
            int load = opcode(pc + 1);
            int parameter = load < ILOAD_0 ? opcode(pc + 2) : (load - ILOAD_0) % 4;
            pc += load < ILOAD_0 ? 3 : 2;
            if (parameter <= lastParameter || opcode(pc) != PUTFIELD) {
                return Optional.empty();
            }
            fields.add(member(at(pc + 1)).name());
            lastParameter = parameter;
            pc += 3;
        }
        return opcode(pc) == RETURN ? Optional.of(fields) : Optional.empty();
    }

    /** Returns the source lines by the position of their first instruction. */
    private Map<Integer, Integer> readLines() {
        var lines = new TreeMap<Integer, Integer>();
        var table = readAttributes().get("LineNumberTable");
        if (table != null) {
            in.position(table);
            for (int count = next(); count > 0; count--) {
                lines.put(next(), next());
            }
        }
        return lines;
    }

    private Optional<Use> use(int offset, int line) {
        int opcode = opcode(offset);
        if (opcode == INVOKEDYNAMIC) {
            int site = constants[at(offset + 1)];
            var descriptor = text(at(constants[at(site + 2)] + 2));
            return lambdaBodies.get(at(site)).map(body -> new Use(body, line, returnedClass(descriptor)));
        }
        return opcode == GETSTATIC || (opcode >= INVOKEVIRTUAL && opcode <= INVOKEINTERFACE)
                ? Optional.of(new Use(member(at(offset + 1)), line, ""))
                : Optional.empty();
    }

    private static String returnedClass(String descriptor) {
        return descriptor.substring(descriptor.indexOf(")L") + 2, descriptor.length() - 1);
    }

    private int instructionLength(int start, int pc) {
        int padded = 4 - pc % 4; // the operands of a switch are aligned
        int operands = start + pc + padded;
        int opcode = opcode(start + pc);
        return switch (opcode) {
            case TABLESWITCH -> padded + 12 + 4 * (in.getInt(operands + 8) - in.getInt(operands + 4) + 1);
            case LOOKUPSWITCH -> padded + 8 + 8 * in.getInt(operands + 4);
            case WIDE -> opcode(start + pc + 1) == IINC ? 6 : 4;
            default -> LENGTHS.charAt(opcode) - '0';
        };
    }

    private Member handle(int index) {
        return member(at(constants[index] + 1));
    }

    private Member member(int index) {
        int nameAndType = constants[at(constants[index] + 2)];
        return new Member(className(at(constants[index])), text(at(nameAndType)), text(at(nameAndType + 2)));
    }

    private String className(int index) {
        return text(at(constants[index]));
    }

    private String text(int index) {
        var bytes = new byte[at(constants[index])];
        in.get(constants[index] + 2, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private int opcode(int offset) {
        return Byte.toUnsignedInt(in.get(offset));
    }

    private int at(int offset) {
        return in.getChar(offset);
    }

    private int next() {
        return in.getChar();
    }

    private void skip(int bytes) {
        in.position(in.position() + bytes);
    }
}
