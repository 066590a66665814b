#include <algorithm>

#include "functions/json/documents/filter.h"
#include "functions/json/documents/value_order.h"
#include "functions/regex/regex.h"

namespace aerolith {
namespace {

class DocumentFilterMatcher {
  public:
    explicit DocumentFilterMatcher(EvalContext& context) : context_(context) {}

    Result<bool> run(const DocumentFilter& filter, JsonbView document) {
        const bool result = matches(filter, document);
        TRY(std::move(failure_));
        return result;
    }

  private:
    using Kind = DocumentFilter::Kind;

    bool matches(const DocumentFilter& filter, JsonbView document) {
        constexpr std::size_t kMaxCheapBytes = 1024;
        document.bytes().size() > kMaxCheapBytes ? stop_point() : frequent_stop_point();
        if (filter.path.empty()) return holds(filter, document);
        // An array that $elemMatch treats as a document has only its indexes as fields.
        const FieldPathStep& first = filter.path[0];
        const DocumentField member = document.is_array() && first.position
                                         ? document.find(std::int64_t{*first.position})
                                         : document.find(first.name);
        auto test = [&](DocumentField value, bool = true) { return holds(filter, value); };
        if (!member) return test(member);
        const FieldSteps rest = FieldSteps(filter.path).subspan(1);
        const bool tests_whole_array = filter.kind >= Kind::kSize;
        return tests_whole_array ? any_field_value(*member, rest, test)
                                 : any_field_element(*member, rest, test);
    }

    /// Applies the operator to one value, without regard to the path.
    bool holds(const DocumentFilter& filter, DocumentField value) {
        auto child_matches = [&](const DocumentFilter& child) { return matches(child, *value); };
        switch (filter.kind) {
            case Kind::kAnd:
                return std::ranges::all_of(filter.children, child_matches);
            case Kind::kOr:
                return std::ranges::any_of(filter.children, child_matches);
            case Kind::kNor:
                return std::ranges::none_of(filter.children, child_matches);
            case Kind::kIn:
                return std::binary_search(filter.values.begin(), filter.values.end(), value,
                                          [](DocumentField left, DocumentField right) {
                                              return compare_document_values(left, right) < 0;
                                          });
            case Kind::kLess:
            case Kind::kLessEqual:
            case Kind::kGreater:
            case Kind::kGreaterEqual:
                return is_in_range(filter.kind, value, filter.values[0]);
            case Kind::kExists:
                return value.has_value();
            case Kind::kType:
                return value && (filter.number >> static_cast<int>(value->kind()) & 1) != 0;
            case Kind::kMod:
                return value && has_remainder(filter, *value);
            case Kind::kRegex:
                return value && value->kind() == JsonKind::kString &&
                       finds(*filter.regex, value->text());
            case Kind::kSize:
                return value && value->is_array() && std::cmp_equal(value->size(), filter.number);
            case Kind::kElementValue:
            case Kind::kElementFields:
                return value && value->is_array() && has_element(filter, *value);
        }
        return false;
    }

    static bool is_in_range(Kind kind, DocumentField value, JsonbView bound) {
        if (document_type_rank(value) != document_type_rank(bound)) return false;
        const int order = compare_document_values(value, bound);
        if (order == 0) return kind == Kind::kLessEqual || kind == Kind::kGreaterEqual;
        return (order < 0) == (kind == Kind::kLess || kind == Kind::kLessEqual);
    }

    static bool has_remainder(const DocumentFilter& filter, JsonbView value) {
        const std::optional<std::int64_t> dividend = truncated_document_number(value);
        // The smallest integer divided by -1 would overflow.
        return dividend &&
               (filter.number == -1 ? 0 : *dividend % filter.number) == filter.remainder;
    }

    bool has_element(const DocumentFilter& filter, JsonbView array) {
        for (std::size_t at = 0; at < array.size(); ++at) {
            const JsonbView item = array.item(at);
            if ((filter.kind == Kind::kElementValue || !item.is_scalar()) &&
                matches(filter.children[0], item))
                return true;
        }
        return false;
    }

    bool finds(const Regex& regex, std::string_view text) {
        if (!failure_.ok()) return false;
        Result<bool> found = regex.matches(context_, text);
        if (found.ok()) return *found;
        failure_ = found.take_error();
        return false;
    }

    EvalContext& context_;
    Status failure_;
};

}  // namespace

Result<bool> matches_document_filter(const DocumentFilter& filter, JsonbView document,
                                     EvalContext& context) {
    return DocumentFilterMatcher(context).run(filter, document);
}

}  // namespace aerolith
