#include "types/range/range.h"

#include <array>

#include "common/bytes.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Splits a range literal into its flags and the text of its two bounds.
class RangeReader {
  public:
    explicit RangeReader(std::string_view text) : text_(text), rest_(text) {}

    struct Ends {
        std::uint8_t flags = 0;
        std::array<std::string, 2> values;
    };

    Result<Ends> read() {
        using namespace range_flags;
        Ends ends;
        skip_spaces();
        constexpr std::string_view kEmptyWord = "empty";
        if (equals_ignoring_case(rest_.substr(0, kEmptyWord.size()), kEmptyWord)) {
            rest_.remove_prefix(kEmptyWord.size());
            skip_spaces();
            if (!rest_.empty()) return malformed("Junk after \"empty\" key word.");
            ends.flags = kEmpty;
            return ends;
        }
        if (!at("[(")) return malformed("Missing left parenthesis or bracket.");
        int flags = take() == '[' ? kLowerInclusive : 0;
        if (TRY(read_end(ends.values[0]))) flags |= kLowerInfinite;
        if (!at(",")) return malformed("Missing comma after lower bound.");
        take();
        if (TRY(read_end(ends.values[1]))) flags |= kUpperInfinite;
        if (at(",")) return malformed("Too many commas.");
        flags |= take() == ']' ? kUpperInclusive : 0;
        skip_spaces();
        if (!rest_.empty()) return malformed("Junk after right parenthesis or bracket.");
        ends.flags = static_cast<std::uint8_t>(flags);
        return ends;
    }

  private:
    void skip_spaces() {
        while (!rest_.empty() && is_space(rest_.front())) rest_.remove_prefix(1);
    }
    bool at(std::string_view letters) const {
        return !rest_.empty() && letters.find(rest_.front()) != std::string_view::npos;
    }
    char take() {
        const char c = rest_.front();
        rest_.remove_prefix(1);
        return c;
    }

    /// Reads one bound into `value`. Returns true if the bound is omitted, which means infinite.
    Result<bool> read_end(std::string& value) {
        if (at(",)]")) return true;
        if (!take_quoted_field(rest_, ",)]", value)) return malformed("Unexpected end of input.");
        return false;
    }

    Error malformed(std::string_view why) const {
        return error(SqlState::kInvalidTextRepresentation, "malformed range literal: \"{}\"", text_)
            .detail(std::string(why));
    }

    std::string_view text_, rest_;
};

/// Builds the range, first copying variable-length bound values into `memory`, which must outlive it.
Result<Range> make_of_values(Range range, std::array<std::string, 2>& values, std::string& memory) {
    const std::size_t first = memory.size();
    memory += values[0];
    memory += values[1];
    const std::string_view kept = std::string_view(memory).substr(first);
    if (range.element().physical == Physical::kBytes) {
        range.lower.value = Datum::of(kept.substr(0, values[0].size()));
        range.upper.value = Datum::of(kept.substr(values[0].size()));
    }
    return make_range(*range.facts, range.lower, range.upper);
}

}  // namespace

Result<Range> parse_range(std::string_view text, const RangeTypeInfo& facts,
                          const FormatSettings& settings, std::string& memory) {
    RangeReader::Ends ends = TRY(RangeReader(text).read());
    Range range = range_of_flags(facts, ends.flags);
    if (range.is_empty) return range;
    std::array<std::string, 2> values;
    for (std::size_t i = 0; i < 2; ++i) {
        RangeBound& bound = i ? range.upper : range.lower;
        if (bound.is_infinite) continue;
        bound.value = TRY(range.element().parse(ends.values[i], -1, settings, values[i]));
    }
    return make_of_values(range, values, memory);
}

void print_range(const Range& range, const FormatSettings& settings, std::string& out) {
    if (range.is_empty) {
        out += "empty";
        return;
    }
    auto print_end = [&](const RangeBound& bound) {
        if (bound.is_infinite) return;
        std::string text;
        range.element().print(bound.value, settings, text);
        if (text.empty() || text.find_first_of("\"\\()[], \t\n\v\f\r") != text.npos)
            append_quoted_field(text, out);
        else
            out += text;
    };
    out += range.lower.is_inclusive ? '[' : '(';
    print_end(range.lower);
    out += ',';
    print_end(range.upper);
    out += range.upper.is_inclusive ? ']' : ')';
}

Result<Range> receive_range(std::string_view wire, const RangeTypeInfo& facts,
                            std::string& memory) {
    Range range = range_of_flags(facts, TRY(take_wire_number<std::uint8_t>(wire)));
    std::array<std::string, 2> values;
    for (std::size_t i = 0; i < 2; ++i) {
        RangeBound& bound = i ? range.upper : range.lower;
        if (range.is_empty || bound.is_infinite) continue;
        const auto size = TRY(take_wire_number<std::uint32_t>(wire));
        const std::string_view sent = TRY(take_wire_bytes(wire, size));
        bound.value = TRY(range.element().receive(sent, -1, values[i]));
    }
    if (!wire.empty()) return invalid_binary();
    if (range.is_empty) return range;
    return make_of_values(range, values, memory);
}

void send_range(const Range& range, std::string& out) {
    out += static_cast<char>(flags_of(range));
    for (const RangeBound* bound : {&range.lower, &range.upper}) {
        if (range.is_empty || bound->is_infinite) continue;
        std::string value;
        range.element().send(bound->value, value);
        append_big(out, static_cast<std::uint32_t>(value.size()));
        out += value;
    }
}

}  // namespace aerolith
