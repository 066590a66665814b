#include "common/bytes.h"
#include "types/behaviours.h"
#include "types/range/bound_order.h"
#include "types/range/multirange.h"
#include "types/range/user_range.h"
#include "types/type_parts.h"
#include "types/user_defined/class_calls.h"

namespace aerolith {
namespace {

const RangeTypeInfo& facts_of_type(const TypeInfo& type) {
    return *find_range_type(type.oid);
}

Range range_in(Datum value) {
    return load_range(value.as<std::string_view>());
}
Multirange ranges_in(Datum value) {
    return load_multirange(value.as<std::string_view>());
}

std::uint64_t hash_range(const Range& range) {
    std::uint64_t hash = flags_of(range);
    for (const RangeBound* bound : {&range.lower, &range.upper}) {
        if (range.is_empty || bound->is_infinite) continue;
        hash = hash_integer(hash) ^ BoundOrder(*range.facts).hash(bound->value);
    }
    return hash;
}

/// Encodes a bound so that memcmp() order matches `order`, including for exclusive bounds.
void encode_bound_key(const BoundOrder& order, const RangeBound& bound, std::string& out) {
    constexpr char kFirst = 0, kFinite = 1, kLast = 2;
    if (bound.is_infinite) {
        out += bound.is_lower ? kFirst : kLast;
        return;
    }
    out += kFinite;
    order.encode_key(bound.value, out);
    out += static_cast<char>(bound.is_lower != bound.is_inclusive);
}

void encode_range_key(const Range& range, std::string& out) {
    out += static_cast<char>(!range.is_empty);
    if (range.is_empty) return;
    const BoundOrder order(*range.facts);
    encode_bound_key(order, range.lower, out);
    encode_bound_key(order, range.upper, out);
}

struct RangeType {
    static Result<Datum> parse(const TypeInfo& type, std::string_view text, std::int32_t,
                               const FormatSettings& settings, std::string& bytes) {
        std::string memory;
        store_range(TRY(parse_range(text, facts_of_type(type), settings, memory)), bytes);
        return Datum();
    }
    static Result<Datum> receive(const TypeInfo& type, std::string_view wire, std::int32_t,
                                 std::string& bytes) {
        std::string memory;
        store_range(TRY(receive_range(wire, facts_of_type(type), memory)), bytes);
        return Datum();
    }
    static void describe(TypeInfo& type) {
        type.physical = Physical::kBytes;
        type.parse = parse;
        type.receive = receive;
        type.print = [](Datum value, const FormatSettings& settings, std::string& out) {
            print_range(range_in(value), settings, out);
        };
        type.send = [](Datum value, std::string& out) { send_range(range_in(value), out); };
        type.compare = [](Datum a, Datum b) { return compare_ranges(range_in(a), range_in(b)); };
        type.hash = [](Datum value) { return hash_range(range_in(value)); };
        type.encode_key = [](Datum value, std::string& out) {
            encode_range_key(range_in(value), out);
        };
    }
};

Error malformed_ranges(std::string_view text, std::string_view why) {
    return error(SqlState::kInvalidTextRepresentation, "malformed multirange literal: \"{}\"", text)
        .detail(std::string(why));
}

/// Splits a multirange literal into the text of its ranges.
Result<std::vector<std::string_view>> split_ranges(std::string_view text) {
    std::string_view rest = trim_spaces(text);
    auto skip_spaces = [&] {
        while (!rest.empty() && is_space(rest.front())) rest.remove_prefix(1);
    };
    if (!rest.starts_with('{')) return malformed_ranges(text, "Missing left brace.");
    rest.remove_prefix(1);
    std::vector<std::string_view> ranges;
    for (skip_spaces(); !rest.starts_with('}') || !ranges.empty(); skip_spaces()) {
        constexpr std::string_view kEmptyWord = "empty";
        std::size_t size = 0;
        if (equals_ignoring_case(rest.substr(0, kEmptyWord.size()), kEmptyWord)) {
            size = kEmptyWord.size();
        } else if (rest.starts_with('[') || rest.starts_with('(')) {
            bool is_quoted = false;
            for (size = 1; size < rest.size(); ++size) {
                const char c = rest[size];
                if (c == '\\')
                    ++size;
                else if (c == '"')
                    is_quoted = !is_quoted;
                else if (!is_quoted && (c == ']' || c == ')'))
                    break;
            }
            if (++size > rest.size()) return malformed_ranges(text, "Unexpected end of input.");
        } else {
            return malformed_ranges(
                text, rest.empty() ? "Unexpected end of input." : "Expected range start.");
        }
        ranges.push_back(rest.substr(0, size));
        rest.remove_prefix(size);
        skip_spaces();
        if (rest.empty()) return malformed_ranges(text, "Unexpected end of input.");
        if (rest.front() == '}') break;
        if (rest.front() != ',')
            return malformed_ranges(text, "Expected comma or end of multirange.");
        rest.remove_prefix(1);
    }
    if (rest.size() > 1) return malformed_ranges(text, "Junk after closing right brace.");
    return ranges;
}

struct MultirangeType {
    /// Stores the multirange made of the encoded ranges in `stored`. The decoded ranges point into those strings.
    static Result<Datum> store(const TypeInfo& type, const std::vector<std::string>& stored,
                               std::string& bytes) {
        std::vector<Range> ranges;
        ranges.reserve(stored.size());
        for (const std::string& range : stored) ranges.push_back(load_range(range));
        return catch_bound_failure([&]() -> Result<Datum> {
            store_multirange(make_multirange(facts_of_type(type), std::move(ranges)), bytes);
            return Datum();
        });
    }

    static Result<Datum> parse(const TypeInfo& type, std::string_view text, std::int32_t,
                               const FormatSettings& settings, std::string& bytes) {
        std::vector<std::string> stored;
        for (std::string_view range : TRY(split_ranges(text))) {
            std::string memory;
            store_range(TRY(parse_range(range, facts_of_type(type), settings, memory)),
                        stored.emplace_back());
        }
        return store(type, stored, bytes);
    }
    static Result<Datum> receive(const TypeInfo& type, std::string_view wire, std::int32_t,
                                 std::string& bytes) {
        const auto count = TRY(take_wire_number<std::uint32_t>(wire));
        std::vector<std::string> stored;
        for (std::uint32_t i = 0; i < count; ++i) {
            const auto size = TRY(take_wire_number<std::uint32_t>(wire));
            const std::string_view sent = TRY(take_wire_bytes(wire, size));
            std::string memory;
            store_range(TRY(receive_range(sent, facts_of_type(type), memory)),
                        stored.emplace_back());
        }
        if (!wire.empty()) return invalid_binary();
        return store(type, stored, bytes);
    }

    static void print(Datum value, const FormatSettings& settings, std::string& out) {
        out += '{';
        std::string_view separator;
        for (const Range& range : ranges_in(value).ranges) {
            out += separator;
            print_range(range, settings, out);
            separator = ",";
        }
        out += '}';
    }
    static void send(Datum value, std::string& out) {
        const Multirange ranges = ranges_in(value);
        append_big(out, static_cast<std::uint32_t>(ranges.ranges.size()));
        for (const Range& range : ranges.ranges) {
            std::string sent;
            send_range(range, sent);
            append_big(out, static_cast<std::uint32_t>(sent.size()));
            out += sent;
        }
    }
    static int compare(Datum left, Datum right) {
        return compare_multiranges(ranges_in(left), ranges_in(right));
    }
    static std::uint64_t hash(Datum value) {
        std::uint64_t hash = 0;
        for (const Range& range : ranges_in(value).ranges)
            hash = hash_integer(hash) ^ hash_range(range);
        return hash;
    }
    /// The key of each range starts with 01, and 00 terminates the list.
    static void encode_key(Datum value, std::string& out) {
        for (const Range& range : ranges_in(value).ranges) encode_range_key(range, out);
        out += '\0';
    }

    static void describe(TypeInfo& type) {
        type.physical = Physical::kBytes;
        type.parse = parse;
        type.receive = receive;
        type.print = print;
        type.send = send;
        type.compare = compare;
        type.hash = hash;
        type.encode_key = encode_key;
    }
};

}  // namespace

void describe_range(TypeInfo& type) {
    RangeType::describe(type);
}
void describe_multirange(TypeInfo& type) {
    MultirangeType::describe(type);
}

std::unique_ptr<TypeInfo> make_range_type(Oid oid, std::string name, Oid array, RangeTypeInfo facts,
                                          RangeOrdering ordering) {
    auto type = std::make_unique<UserRangeType>(oid, std::move(name), array);
    type->facts = facts;
    type->ordering = ordering;
    type->kind = oid == facts.range ? 'r' : 'm';
    type->category = 'R';
    type->storage = 'x';
    const TypeInfo* element = find_type(facts.element);
    type->alignment = element && element->alignment == 'd' ? 'd' : 'i';
    (oid == facts.range ? describe_range : describe_multirange)(*type);
    if (ordering.is_user_defined) {
        note_user_order();
        type->compare = nullptr;
        type->hash = nullptr;
        type->encode_key = nullptr;
    }
    return type;
}

}  // namespace aerolith
