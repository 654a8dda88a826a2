package org.quorate;

import com.grack.nanojson.*;
import java.util.*;

/** An immutable JSON object. The API's types extend it, so they keep the fields that a newer node adds. */
public class JsonObject {
    private final Map<String, Object> members;

    JsonObject(Map<String, Object> members) {
        this.members = members;
    }

    /** Parses the text of a JSON object. */
    public static JsonObject parse(String text) {
        try {
            return of(JsonParser.object().from(text));
        } catch (JsonParserException e) {
            throw QuorateException.invalid("the JSON text is invalid at position " + e.getCharOffset());
        }
    }

    /** Copies a map of text, integers, Booleans, bytes, addresses, lists, maps and JSON objects. */
    public static JsonObject of(Map<String, ?> members) {
        return new JsonObject(Json.mapValues(members, Json::plain));
    }

    /** Returns a field as {@code String}, {@code Long}, {@code BigInteger}, {@code Boolean}, {@code byte[]} or a type of the SDK. */
    public final <T> T get(String name, Class<T> type) {
        return find(name, type).orElseThrow(() -> QuorateException.invalid("the field " + name + " is missing"));
    }

    /** Returns a field as {@link #get} does, or nothing if it is absent or null. */
    public final <T> Optional<T> find(String name, Class<T> type) {
        return Optional.ofNullable(convert(name, members.get(name), type));
    }

    /** Returns the items of a list, which is empty if the field is absent. */
    public final <T> List<T> list(String name, Class<T> type) {
        List<?> items = find(name, List.class).orElse(List.of());
        return items.stream().map(item -> convert(name, item, type)).toList();
    }

    /** Returns this object as one of the API's types, such as {@code Api.Step}. */
    public final <T> T as(Class<T> type) {
        return convert("the object", members, type);
    }

    /** Returns the fields, in which every integer is a {@code BigInteger}. */
    public final Map<String, Object> toMap() {
        return members;
    }

    /** Returns the JSON text. Unlike {@code toString}, it also shows private records. */
    public final String toJson() {
        return JsonWriter.string(members);
    }

    final String string(String name) {
        return get(name, String.class);
    }

    final boolean has(String name) {
        return members.get(name) != null;
    }

    /** Returns a copy with these alternating names and values. It skips the values that are null. */
    final JsonObject with(Object... pairs) {
        Map<String, Object> copy = new LinkedHashMap<>(members);
        for (int index = 0; index < pairs.length; index += 2) {
            if (List.of("to", "beneficiary").contains(pairs[index]) && pairs[index + 1] instanceof Address payee) {
                copy.put((String) pairs[index], payee.written());
            } else if (pairs[index + 1] != null) {
                copy.put((String) pairs[index], Json.plain(pairs[index + 1]));
            }
        }
        return new JsonObject(Collections.unmodifiableMap(copy));
    }

    /** Returns this object as the subclass that its field {@code type} selects. */
    JsonObject variant() {
        return this;
    }

    private static <T> T convert(String name, Object value, Class<T> type) {
        try {
            return type.cast(Json.convert(value, type));
        } catch (ReflectiveOperationException | ClassCastException | IllegalArgumentException | ArithmeticException e) {
            throw QuorateException.invalid("cannot read " + name + " as " + type.getSimpleName());
        }
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof JsonObject object && members.equals(object.members);
    }

    @Override
    public final int hashCode() {
        return members.hashCode();
    }

    @Override
    public final String toString() {
        String text = toJson();
        return this instanceof Fields || text.contains("\"fields\":") ? getClass().getSimpleName() + "[private]" : text;
    }
}
