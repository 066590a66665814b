#include "extensions/citext/citext.h"
#include "functions/text/text_functions.h"
#include "types/behaviours.h"
#include "types/type_parts.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::string lowered(Datum value) {
    std::string text;
    lower_text(value.as<std::string_view>(), text);
    return text;
}

}  // namespace

std::unique_ptr<TypeInfo> make_citext_type(Oid oid, std::string name, Oid array) {
    auto type = std::make_unique<UserDefinedType>(oid, std::move(name), array);
    const TypeInfo& text = type_info(type_oid::kText);
    describe_text(*type);
    type->category = text.category;
    type->storage = text.storage;
    type->collation = text.collation;
    type->compare = [](Datum left, Datum right) {
        return compare_bytes(lowered(left), lowered(right));
    };
    type->hash = [](Datum value) { return hash_bytes(lowered(value)); };
    type->encode_key = [](Datum value, std::string& out) {
        lower_text(value.as<std::string_view>(), out);
        out += '\0';
    };
    return type;
}

}  // namespace aerolith
