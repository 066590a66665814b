#pragma once

#include <memory>

#include "functions/json/documents/field_path.h"

namespace aerolith {

class EvalContext;
class Regex;

/// A parsed MongoDB-style filter (MongoDB manual, "Query Predicates"). It points into the jsonb that it was parsed from.
struct DocumentFilter {
    enum class Kind : std::uint8_t {
        kAnd,  ///< of `children`, like kOr and kNor
        kOr,
        kNor,
        kIn,    ///< the field equals one of `values`, which are sorted
        kLess,  ///< than values[0], like the next three; true only for a value of the same type
        kLessEqual,
        kGreater,
        kGreaterEqual,
        kExists,
        kType,  ///< `number` has one bit for each accepted JsonKind
        kMod,   ///< division by `number` leaves `remainder`
        kRegex,
        kSize,          ///< the field is an array of `number` elements
        kElementValue,  ///< an element satisfies children[0], whose conditions have no path
        kElementFields  ///< an element is a document that matches children[0]
    };

    Kind kind = Kind::kAnd;
    std::string_view field = {};  ///< the path as written
    std::vector<FieldPathStep> path = {};
    std::vector<DocumentFilter> children = {};
    std::vector<JsonbView> values = {};
    std::int64_t number = 0, remainder = 0;
    std::shared_ptr<const Regex> regex = {};

    bool is_logical() const { return kind <= Kind::kNor; }
    bool is_range() const { return kind >= Kind::kLess && kind <= Kind::kGreaterEqual; }
};

/// Parses a filter. Fails with 22023 for an invalid operand, 0A000 for an unknown operator, 2201B for an invalid
/// regular expression, and 54001 above kMaxDocumentQueryDepth.
Result<DocumentFilter> parse_document_filter(JsonbView filter);

/// Returns whether `document` matches `filter`.
Result<bool> matches_document_filter(const DocumentFilter& filter, JsonbView document,
                                     EvalContext& context);

/// Compiles the operands of $regex and $options. The syntax is PostgreSQL's, except that the dot, \b, \B, \z and
/// leading options such as (?s) have their meaning in Perl.
Result<std::shared_ptr<const Regex>> compile_filter_regex(std::string_view pattern,
                                                          std::string_view options);

}  // namespace aerolith
