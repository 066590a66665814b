#include "catalog/text_search.h"
#include "planner/deparse/deparser.h"
#include "planner/deparse/node_simplicity.h"
#include "types/type_info.h"
#include "types/type_parts.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

/// Without a decimal point the literal would be read back as an integer.
bool is_plain_number(std::string_view text) {
    return !text.empty() && text[0] >= '0' && text[0] <= '9' &&
           text.find('.') != std::string_view::npos;
}

}  // namespace

void Deparser::put_constant(const Value& value, TypeLabel label) {
    Type type = value.type();
    if (value.is_null()) {
        out_ += "NULL";
        if (label != TypeLabel::kNever && type.oid != type_oid::kUnknown)
            out_ += "::" + shown_type(type);
        return;
    }
    std::string text;
    if (type.oid == type_oid::kRegclass) {
        auto relation = static_cast<Oid>(value.as<std::int32_t>());
        text = names_.relation(relation);
    }
    if (type.oid == fts::kRegconfig || type.oid == fts::kRegdictionary) {
        const auto oid = static_cast<Oid>(value.as<std::int32_t>());
        if (const auto object = text_search_head(type.oid, oid, names_.catalog))
            text = names_.text_search(type.oid, *object);
    }
    // The xml output function omits the XML declaration, which a cast to text would show.
    if (type.oid == kXmlType) text = value.as<std::string_view>();
    if (text.empty()) type_info(type.oid).print(value.datum(), format_, text);
    bool needed = true;
    if (type.oid == type_oid::kInt4) {
        needed = text.starts_with('-');
        out_ += needed ? single_quoted(text) : text;
    } else if (type.oid == type_oid::kNumeric) {
        bool plain = is_plain_number(text);
        needed = !plain || type.typmod >= 0;
        out_ += plain ? text : single_quoted(text);
    } else if (type.oid == type_oid::kBool) {
        needed = false;
        out_ += text == "t" ? "true" : "false";
    } else {
        needed = type.oid != type_oid::kUnknown;
        out_ += single_quoted(text);
    }
    if (label == TypeLabel::kNever) return;
    if (needed || label == TypeLabel::kAlways) out_ += "::" + shown_type(type);
}

/// Prints a negated numeric constant as one negative literal. Returns false if `expr` is anything else.
bool Deparser::put_negated_number(const Expr& expr) {
    const OperatorSpec& op = *expr.call().op;
    if (op.name != "-" || op.oid >= kFirstUserOid || expr.children.size() != 1) return false;
    const Expr& number = *expr.children.front();
    if (!number.is_non_null_constant()) return false;
    Type type = number.type;
    if (type.oid != type_oid::kInt4 && type.oid != type_oid::kInt8 &&
        type.oid != type_oid::kNumeric)
        return false;
    std::string text = printed_text(type.oid, number.value().datum(), format_);
    if (text.starts_with('-')) return false;
    if (type.oid == type_oid::kInt8 && text == "2147483648") type.oid = type_oid::kInt4;
    out_ += "'-" + text + "'::" + type_text(type);
    return true;
}

}  // namespace aerolith
