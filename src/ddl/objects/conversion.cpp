#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "functions/type_functions.h"
#include "parser/ast/definition.h"
#include "types/text/encoding.h"

namespace aerolith {
namespace {

/// Returns whether `word`, one side of a function name such as iso8859_1_to_utf8, stands for the encoding.
bool covers_encoding(std::string_view word, const Encoding& encoding) {
    if (word == "win") return encoding.name.starts_with("WIN");
    if (word == "iso8859")
        return encoding.name.starts_with("ISO_8859") ||
               (encoding.name.starts_with("LATIN") && encoding.name != "LATIN1");
    return find_encoding(word == "mic"   ? "MULE_INTERNAL"
                         : word == "iso" ? "ISO_8859_5"
                                         : word) == &encoding;
}

Result<const Encoding*> conversion_encoding(std::string_view name, std::string_view side) {
    const Encoding* encoding = find_encoding(name);
    if (!encoding)
        return error(SqlState::kUndefinedObject, "{} encoding \"{}\" does not exist", side, name);
    if (encoding->number == Encoding::kSqlAscii)
        return Error(SqlState::kInvalidObjectDefinition,
                     "encoding conversion to or from \"SQL_ASCII\" is not supported");
    return encoding;
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<ConversionDescriptor>) {
    return {{ast::ObjectType::kConversion, "CONVERSION", ConversionDescriptor::kWords,
             find_in_schema<ConversionDescriptor>}};
}

Result<std::string> execute_create_conversion(const ast::CreateConversionStatement& statement,
                                              StatementContext& context) {
    using namespace type_oid;
    constexpr Oid kCstringType = 2275, kInternalType = 2281;
    constexpr Oid kArguments[] = {kInt4, kInt4, kCstringType, kInternalType, kInt4, kBool};
    ConversionDescriptor conversion;
    conversion.schema = TRY(creation_schema(relation_name(statement.name), context));
    conversion.name = statement.name.base();
    conversion.owner = context.current_role();
    const Encoding& source = *TRY(conversion_encoding(statement.source, "source"));
    const Encoding& target = *TRY(conversion_encoding(statement.target, "destination"));
    const QualifiedName name(statement.function);
    const TypeFunction* function = find_type_function(name.name);
    if (!function || (!name.schema.empty() && name.schema != "pg_catalog") ||
        function->arguments != fmt::to_string(fmt::join(kArguments, " ")))
        return no_such_function(name, kArguments, context);
    const std::size_t middle = function->name.find("_to_");
    if (!covers_encoding(function->name.substr(0, middle), source) ||
        !covers_encoding(function->name.substr(middle + 4), target))
        return error(SqlState::kInvalidObjectDefinition,
                     "function {} does not convert from {} to {}", name.name, source.name,
                     target.name);
    conversion.source = source.number;
    conversion.target = target.number;
    conversion.function = function->oid;
    conversion.is_default = statement.is_default;
    for (const auto& [oid, other] : context.catalog().objects<ConversionDescriptor>())
        if (conversion.is_default && other->is_default && other->schema == conversion.schema &&
            other->name != conversion.name && other->source == source.number &&
            other->target == target.number)
            return error(SqlState::kDuplicateObject,
                         "default conversion for {} to {} already exists", source.name,
                         target.name);
    if (!TRY(put_new_object(conversion, context)))
        return duplicate_object(conversion.kWords, conversion.name);
    return std::string("CREATE CONVERSION");
}

}  // namespace aerolith
