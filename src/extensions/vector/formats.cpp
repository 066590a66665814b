// The text, binary and key formats of the three types.
#include <cerrno>

#include "extensions/support/definitions.h"
#include "extensions/vector/embedding.h"
#include "types/floating/floating.h"

namespace aerolith::embedding {
namespace {

/// Checks the zero-based `index` against the dimensions and the earlier indexes, and appends it.
Status add_index(std::int64_t index, Embedding& sparse) {
    if (index < 0 || std::cmp_greater_equal(index, sparse.dimensions))
        return Error(SqlState::kDataException, "sparsevec index out of bounds");
    if (!sparse.indexes.empty() && index <= sparse.indexes.back())
        return error(
            SqlState::kDataException, "sparsevec indices must {}",
            index == sparse.indexes.back() ? "not contain duplicates" : "be in ascending order");
    sparse.indexes.push_back(static_cast<std::uint32_t>(index));
    return {};
}

/// Reads `[1,0,2]` or `{1:1,3:2}/3`.
class TextReader {
  public:
    TextReader(Kind kind, std::string_view text)
        : result_(kind, 0), text_(text), at_(text_.data()) {}

    Result<Embedding> read() {
        const bool is_sparse = result_.kind == Kind::kSparse;
        const char open = is_sparse ? '{' : '[';
        if (!accept(open))
            return invalid().detail(fmt::format("Vector contents must start with \"{}\".", open));
        TRY(is_sparse ? read_sparse() : read_dense());
        if (!accept('\0'))
            return invalid().detail(is_sparse ? "Junk after closing."
                                              : "Junk after closing right brace.");
        return std::move(result_);
    }

  private:
    Error invalid() const { return invalid_text(name_of(result_.kind), text_); }
    bool accept(char wanted) {
        while (is_space(*at_)) ++at_;
        if (*at_ != wanted) return false;
        ++at_;
        return true;
    }
    Result<std::int64_t> integer() {
        const char* start = at_;
        const std::int64_t number = std::strtoll(start, &at_, 10);
        if (at_ == start) return invalid();
        return std::max<std::int64_t>(number, 0);
    }
    /// Unlike for the type real, an underflow gives zero, except in a sparse vector.
    Result<float> element() {
        const char* start = at_;
        errno = 0;
        const float value = std::strtof(start, &at_);
        if (at_ == start) return invalid();
        const bool is_lost =
            errno == ERANGE && (std::isinf(value) || (value == 0 && result_.kind == Kind::kSparse));
        if (!is_lost && !(std::isfinite(value) && std::isinf(result_.rounded(value)))) return value;
        return error(SqlState::kNumericValueOutOfRange, "\"{}\" is out of range for type {}",
                     trim_spaces({start, static_cast<std::size_t>(at_ - start)}),
                     name_of(result_.kind));
    }

    Status read_dense() {
        while (!accept(']')) {
            if (!result_.values.empty() && !accept(',')) return invalid();
            TRY(check_element_count(result_.kind, ++result_.dimensions));
            result_.values.push_back(TRY(element()));
        }
        return {};
    }
    Status read_sparse() {
        std::multimap<std::int64_t, float> elements;
        while (!accept('}')) {
            if (!elements.empty() && !accept(',')) return invalid();
            TRY(check_element_count(result_.kind, elements.size() + 1));
            const std::int64_t index = TRY(integer()) - 1;
            if (!accept(':')) return invalid();
            elements.emplace(index, TRY(element()));
        }
        if (!accept('/')) return invalid().detail("Unexpected end of input.");
        const std::int64_t dimensions = TRY(integer());
        TRY(check_dimensions(result_.kind, dimensions));
        result_.dimensions = static_cast<std::size_t>(dimensions);
        for (const auto& [index, value] : elements) {
            if (value == 0) continue;
            TRY(add_index(index, result_));
            result_.values.push_back(value);
        }
        return {};
    }

    Embedding result_;
    std::string text_;  // strtof() needs the terminator
    char* at_;
};

void print_text(Datum value, const FormatSettings&, std::string& out) {
    const Embedding from(value.as<std::string_view>());
    const bool is_sparse = from.kind == Kind::kSparse;
    out += is_sparse ? '{' : '[';
    for (std::size_t i = 0; i < from.values.size(); ++i) {
        if (i > 0) out += ',';
        if (is_sparse) out += fmt::format("{}:", from.index(i) + 1);
        print_float(from.values[i], 1, out);
    }
    out += is_sparse ? fmt::format("}}/{}", from.dimensions) : "]";
}

// Wire format, big-endian. Dense: dimensions (i16), zero (i16), elements. Sparse: dimensions, count and zero (i32 each),
// indexes from 0 (i32), elements.
void send_binary(Datum value, std::string& out) {
    const Embedding from(value.as<std::string_view>());
    const auto word = [&](std::size_t number) {
        append_big(out, static_cast<std::uint32_t>(number));
    };
    if (from.kind == Kind::kSparse) {
        for (const std::size_t number : {from.dimensions, from.values.size(), std::size_t{0}})
            word(number);
        std::ranges::for_each(from.indexes, word);
    } else {
        word(from.dimensions << 16);
    }
    for (const float element : from.values) {
        if (from.kind == Kind::kHalf)
            append_big(out, to_half(element));
        else
            word(std::bit_cast<std::uint32_t>(element));
    }
}

Result<Embedding> receive_binary(Kind kind, std::string_view wire) {
    const bool is_sparse = kind == Kind::kSparse;
    const auto first = TRY(take_wire_number<std::int32_t>(wire));
    const std::int32_t dimensions = is_sparse ? first : first >> 16;
    TRY(check_dimensions(kind, dimensions));
    Embedding result(kind, static_cast<std::size_t>(dimensions));
    std::size_t count = result.dimensions;
    std::int32_t unused = first & 0xFFFF;
    if (is_sparse) {
        count = TRY(take_wire_number<std::uint32_t>(wire));
        TRY(check_element_count(kind, count));
        unused = TRY(take_wire_number<std::int32_t>(wire));
        while (result.indexes.size() < count)
            TRY(add_index(TRY(take_wire_number<std::int32_t>(wire)), result));
    }
    if (unused != 0)
        return error(SqlState::kDataException, "expected unused to be 0, not {}", unused);
    TRY(check_binary_size(wire, count * (kind == Kind::kHalf ? 2 : 4)));
    for (std::size_t i = 0; i < count; ++i)
        result.values.push_back(kind == Kind::kHalf
                                    ? from_half(load_big<std::uint16_t>(&wire[2 * i]))
                                    : std::bit_cast<float>(load_big<std::uint32_t>(&wire[4 * i])));
    if (is_sparse && std::ranges::count(result.values, 0.0f) > 0)
        return Error(SqlState::kDataException,
                     "binary representation of sparsevec cannot contain zero values");
    return result;
}

/// Orders by the elements, with a shorter vector first. Zeros are omitted: an earlier negative element sorts lower, an
/// earlier positive one higher, and the end counts as an element of minus infinity.
void encode_key(Datum value, std::string& out) {
    const Embedding from(value.as<std::string_view>());
    const auto add = [&](std::uint32_t index, float element) {
        const auto bits = std::bit_cast<std::uint32_t>(element);
        append_big(out, element < 0 ? index : ~index);
        append_big(out, element < 0 ? ~bits : bits);
    };
    for (std::size_t i = 0; i < from.values.size(); ++i)
        if (from.values[i] != 0) add(from.index(i), from.values[i]);
    add(static_cast<std::uint32_t>(from.dimensions), -INFINITY);
}

Result<std::int32_t> parse_modifier(Kind kind, std::span<const std::int32_t> numbers) {
    constexpr SqlState kInvalid = SqlState::kInvalidParameterValue;
    if (numbers.size() != 1) return Error(kInvalid, "invalid type modifier");
    if (numbers[0] < 1)
        return error(kInvalid, "dimensions for type {} must be at least 1", name_of(kind));
    if (numbers[0] <= max_dimensions(kind)) return numbers[0];
    return error(kInvalid, "dimensions for type {} cannot exceed {}", name_of(kind),
                 max_dimensions(kind));
}

Result<Datum> stored(Result<Embedding> value, std::int32_t typmod, std::string& bytes) {
    if (!value.ok()) return value.take_error();
    TRY(value->store(bytes, typmod));
    return Datum();
}

}  // namespace

template <Kind kind>
void describe(TypeInfo& type) {
    type.storage = 'e';
    type.parse = [](std::string_view text, std::int32_t typmod, const FormatSettings&,
                    std::string& bytes) {
        return stored(TextReader(kind, text).read(), typmod, bytes);
    };
    type.print = print_text;
    type.receive = [](std::string_view wire, std::int32_t typmod, std::string& bytes) {
        return stored(receive_binary(kind, wire), typmod, bytes);
    };
    type.send = send_binary;
    order_by_key<encode_key>(type);
    type.parse_typmod = [](std::span<const std::int32_t> numbers) {
        return parse_modifier(kind, numbers);
    };
    type.print_typmod = [](std::int32_t typmod) { return fmt::format("({})", typmod); };
    type.apply_typmod = [](Datum value, std::int32_t typmod, bool, std::string& bytes) {
        return stored(Embedding(value.as<std::string_view>()), typmod, bytes);
    };
}
template void describe<Kind::kVector>(TypeInfo&);
template void describe<Kind::kHalf>(TypeInfo&);
template void describe<Kind::kSparse>(TypeInfo&);

}  // namespace aerolith::embedding
