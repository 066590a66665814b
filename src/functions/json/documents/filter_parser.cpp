#include <algorithm>

#include "common/scoped_value.h"
#include "functions/json/documents/filter.h"
#include "functions/json/documents/value_order.h"

namespace aerolith {
namespace {

class DocumentFilterParser {
  public:
    /// Parses an object of field conditions and logical operators.
    Result<DocumentFilter> document(JsonbView filter) {
        if (!filter.is_object())
            return Error(SqlState::kInvalidParameterValue, "a filter must be a JSON object");
        const ScopedValue deeper(depth_, depth_ + 1);
        TRY(check_depth());
        TRY(add_terms(1));
        DocumentFilter all;
        for (std::size_t at = 0; at < filter.size(); ++at) {
            const std::string_view key = filter.key(at);
            if (key == "$comment") continue;
            all.children.push_back(TRY(key.starts_with('$') ? logical(key, filter.member(at))
                                                            : field(key, filter.member(at))));
        }
        return all;
    }

  private:
    using Kind = DocumentFilter::Kind;
    /// Limits the memory of the tree, in which each condition has its own copy of the path.
    static constexpr std::size_t kMaxTerms = 100'000, kTermsPerRegex = 500;

    static Error needs(std::string_view op, std::string_view operand) {
        return error(SqlState::kInvalidParameterValue, "filter operator {} needs {}", op, operand);
    }

    static Error unknown(std::string_view op) {
        return error(SqlState::kFeatureNotSupported, "filter operator \"{}\" is not supported here",
                     op);
    }

    static bool is_logical(std::string_view op) {
        return op == "$and" || op == "$or" || op == "$nor";
    }

    /// Returns whether `value` is an object with an operator that applies to a field.
    static bool has_operators(JsonbView value, bool count_logical = true) {
        for (std::size_t at = 0; value.is_object() && at < value.size(); ++at)
            if (value.key(at).starts_with('$') && (count_logical || !is_logical(value.key(at))))
                return true;
        return false;
    }

    static DocumentFilter negated(DocumentFilter filter) {
        DocumentFilter nor{Kind::kNor};
        nor.children.push_back(std::move(filter));
        return nor;
    }

    static DocumentFilter comparison(DocumentFilter node, Kind kind, JsonbView operand) {
        node.kind = kind;
        node.values = {operand};
        return node;
    }

    Status check_depth() const {
        if (depth_ <= kMaxDocumentQueryDepth) return {};
        return error(SqlState::kStatementTooComplex, "filter is nested more than {} levels deep",
                     kMaxDocumentQueryDepth);
    }

    Status add_terms(std::size_t count) {
        if ((terms_ += count) <= kMaxTerms) return {};
        return Error(SqlState::kStatementTooComplex, "filter has too many conditions")
            .hint("Use $in to compare a field with many values.");
    }

    Result<DocumentFilter> logical(std::string_view op, JsonbView operand) {
        if (!is_logical(op)) return unknown(op);
        if (!operand.is_array() || operand.size() == 0) return needs(op, "a nonempty array");
        DocumentFilter node{op == "$and" ? Kind::kAnd : op == "$or" ? Kind::kOr : Kind::kNor};
        for (std::size_t at = 0; at < operand.size(); ++at)
            node.children.push_back(TRY(document(operand.item(at))));
        return node;
    }

    Result<DocumentFilter> field(std::string_view name, JsonbView condition) {
        DocumentFilter target{.field = name};
        target.path = TRY(parse_field_path(name));
        if (has_operators(condition)) return operators(target, condition);
        TRY(add_terms(target.path.size()));
        return comparison(std::move(target), Kind::kIn, condition);
    }

    /// `target` has only the field and its path. Each operator completes a copy of it.
    Result<DocumentFilter> operators(const DocumentFilter& target, JsonbView object) {
        const ScopedValue deeper(depth_, depth_ + 1);
        TRY(check_depth());
        DocumentFilter all;
        for (std::size_t at = 0; at < object.size(); ++at) {
            const std::string_view op = object.key(at);
            if (op == "$options" && object.find("$regex")) continue;
            TRY(add_terms(target.path.size() + (op == "$regex" ? kTermsPerRegex : 1)));
            all.children.push_back(TRY(op == "$regex" ? pattern(target, object)
                                                      : condition(target, op, object.member(at))));
        }
        return all;
    }

    Result<DocumentFilter> condition(const DocumentFilter& target, std::string_view op,
                                     JsonbView operand) {
        constexpr std::pair<std::string_view, Kind> kComparisons[] = {
            {"$eq", Kind::kIn},
            {"$lt", Kind::kLess},
            {"$lte", Kind::kLessEqual},
            {"$gt", Kind::kGreater},
            {"$gte", Kind::kGreaterEqual}};
        for (const auto& [name, kind] : kComparisons)
            if (op == name) return comparison(target, kind, operand);
        if (op == "$ne") return negated(comparison(target, Kind::kIn, operand));
        if (op == "$in" || op == "$nin") return membership(target, op, operand);
        if (op == "$all") return all_of(target, operand);
        if (op == "$elemMatch") return element(target, operand);
        if (op == "$exists") return existence(target, operand);
        if (op == "$type") return types(target, operand);
        if (op == "$size") return size(target, operand);
        if (op == "$mod") return modulo(target, operand);
        if (op != "$not") return unknown(op);
        if (!has_operators(operand)) return needs(op, "an object of operators");
        return negated(TRY(operators(target, operand)));
    }

    static Result<DocumentFilter> membership(DocumentFilter node, std::string_view op,
                                             JsonbView operand) {
        if (!operand.is_array()) return needs(op, "an array");
        node.kind = Kind::kIn;
        for (std::size_t at = 0; at < operand.size(); ++at) {
            if (has_operators(operand.item(at))) return needs(op, "values, not operators");
            node.values.push_back(operand.item(at));
        }
        std::ranges::sort(node.values, [](JsonbView left, JsonbView right) {
            stop_point();
            return compare_document_values(left, right) < 0;
        });
        if (op == "$nin") return negated(std::move(node));
        return node;
    }

    Result<DocumentFilter> all_of(const DocumentFilter& target, JsonbView operand) {
        if (!operand.is_array()) return needs("$all", "an array");
        DocumentFilter all{operand.size() == 0 ? Kind::kOr : Kind::kAnd};
        for (std::size_t at = 0; at < operand.size(); ++at) {
            const JsonbView item = operand.item(at);
            TRY(add_terms(target.path.size() + 1));
            if (!has_operators(item))
                all.children.push_back(comparison(target, Kind::kIn, item));
            else if (item.size() == 1 && item.key(0) == "$elemMatch")
                all.children.push_back(TRY(element(target, item.member(0))));
            else
                return needs("$all", "values or $elemMatch conditions");
        }
        return all;
    }

    Result<DocumentFilter> element(DocumentFilter node, JsonbView operand) {
        if (!operand.is_object()) return needs("$elemMatch", "an object");
        const bool tests_value = has_operators(operand, false);
        node.kind = tests_value ? Kind::kElementValue : Kind::kElementFields;
        node.children.push_back(TRY(tests_value ? operators({}, operand) : document(operand)));
        return node;
    }

    static Result<DocumentFilter> existence(DocumentFilter node, JsonbView operand) {
        const std::optional<bool> exists = document_flag(operand);
        if (!exists) return needs("$exists", "true or false");
        node.kind = Kind::kExists;
        if (!*exists) return negated(std::move(node));
        return node;
    }

    static Result<DocumentFilter> types(DocumentFilter node, JsonbView operand) {
        // The name and the BSON type number of each JsonKind.
        constexpr std::pair<std::string_view, std::string_view> kTypes[] = {
            {"null", "10"},  {"bool", "8"},  {"bool", "8"},  {"number", "number"},
            {"string", "2"}, {"array", "4"}, {"object", "3"}};
        node.kind = Kind::kType;
        for (std::size_t at = 0; at < (operand.is_array() ? operand.size() : 1); ++at) {
            const std::string_view type = (operand.is_array() ? operand.item(at) : operand).text();
            std::int64_t kinds = 0;
            for (std::size_t kind = 0; kind < std::size(kTypes); ++kind)
                if (type == kTypes[kind].first || type == kTypes[kind].second) kinds |= 1 << kind;
            if (kinds == 0) return needs("$type", "null, bool, number, string, array or object");
            node.number |= kinds;
        }
        return node;
    }

    static Result<DocumentFilter> size(DocumentFilter node, JsonbView operand) {
        node.kind = Kind::kSize;
        node.number = truncated_document_number(operand).value_or(-1);
        const std::string_view text = operand.text();
        if (node.number < 0 || text.find_first_not_of(".0", text.find('.')) != text.npos)
            return needs("$size", "a nonnegative integer");
        return node;
    }

    static Result<DocumentFilter> modulo(DocumentFilter node, JsonbView operand) {
        if (operand.is_array() && operand.size() == 2) {
            const std::optional<std::int64_t> remainder =
                truncated_document_number(operand.item(1));
            node.kind = Kind::kMod;
            node.number = truncated_document_number(operand.item(0)).value_or(0);
            node.remainder = remainder.value_or(0);
            if (node.number != 0 && remainder) return node;
        }
        return needs("$mod", "an array of a nonzero divisor and a remainder");
    }

    static Result<DocumentFilter> pattern(DocumentFilter node, JsonbView object) {
        const JsonbView regex = *object.find("$regex");
        const DocumentField options = object.find("$options");
        if (regex.kind() != JsonKind::kString) return needs("$regex", "a string");
        if (options && options->kind() != JsonKind::kString) return needs("$options", "a string");
        node.kind = Kind::kRegex;
        node.regex = TRY(compile_filter_regex(regex.text(), options ? options->text() : ""));
        return node;
    }

    std::size_t depth_ = 0, terms_ = 0;
};

}  // namespace

Result<DocumentFilter> parse_document_filter(JsonbView filter) {
    return DocumentFilterParser().document(filter);
}

}  // namespace aerolith
