#include "session/names.h"

#include <fmt/ranges.h>

#include <optional>
#include <sstream>

#include "catalog/built_in_access.h"
#include "catalog/object_lookup.h"
#include "catalog/text_search.h"
#include "common/qualified_name.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/catalog_view.h"
#include "functions/registry.h"
#include "functions/text/text_functions.h"
#include "functions/type_functions.h"
#include "parser/parser.h"
#include "planner/bind/binder.h"
#include "planner/bind/resolve.h"
#include "session/catalog_functions/stored_text.h"
#include "types/text/collation.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr Oid kRegoperator = 2204, kRegcollation = 4191;

/// Finds a built-in function. `types` holds the argument types, if `text` lists them in parentheses.
Result<Oid> find_function(std::string_view text, const std::string& name,
                          const std::optional<std::vector<Oid>>& types) {
    if (const TypeFunction* known = find_type_function(name)) return known->oid;
    const Registry& registry = Registry::instance();
    std::vector<Oid> found;
    for (const ScalarFunction* function : registry.scalars(name))
        found.push_back(function->spec->oid);
    for (const AggregateFunction* function : registry.aggregates(name))
        found.push_back(function->spec->oid);
    for (const SetFunction* function : registry.sets(name)) found.push_back(function->spec->oid);
    if (types)
        std::erase_if(found,
                      [&](Oid oid) { return function_signature_of(oid)->arguments != *types; });
    if (found.empty())
        return error(SqlState::kUndefinedFunction, "function \"{}\" does not exist", text);
    if (found.size() > 1)
        return error(SqlState::kAmbiguousFunction, "more than one function named \"{}\"", text);
    return found.front();
}

class SessionNames final : public ObjectNames {
  public:
    explicit SessionNames(CatalogView& session) : session_(session) {}

    std::string name_of(Oid type, Oid object) override {
        switch (type) {
            case type_oid::kRegclass:
                return session_.eval().relation_name(object);
            case type_oid::kRegtype:
                return find_type(object) ? shown_names(session_).type({object}) : std::string();
            case type_oid::kRegproc:
                if (const RoutinePtr routine = session_.catalog().routines().find(object))
                    return shown_names(session_).routine(routine->descriptor);
                return function_name(object);
            case type_oid::kRegprocedure:
                if (const RoutinePtr routine = session_.catalog().routines().find(object))
                    return shown_signature(session_, routine->descriptor);
                return function_signature(object);
            case fts::kRegconfig:
            case fts::kRegdictionary: {
                const auto head = text_search_head(type, object, session_.catalog());
                return head ? shown_names(session_).text_search(type, *head) : std::string();
            }
            case type_oid::kRegrole: {
                const RoleDescriptor* role = session_.catalog().role(object);
                return role ? quoted(role->name) : std::string();
            }
            case type_oid::kRegnamespace: {
                const SchemaDescriptor* schema = session_.catalog().schema(object);
                return schema ? quoted(schema->name) : std::string();
            }
            case kRegcollation:
                return collation_name(object);
            default: {
                const auto own = session_.catalog().operators().find(object);
                const OperatorSpec* spec =
                    own ? &own->spec : Registry::instance().find_operator(object);
                if (!spec || (type != type_oid::kRegoper && type != kRegoperator)) return {};
                return type == kRegoperator ? shown_names(session_).operator_signature(*spec)
                                            : shown_names(session_).operator_name(*spec);
            }
        }
    }

    Result<Oid> find(Oid type, std::string_view name) override {
        switch (type) {
            case type_oid::kRegclass:
                return session_.eval().relation_oid(name);
            case type_oid::kRegtype:
                return find_type_named(name);
            case type_oid::kRegproc:
            case type_oid::kRegprocedure: {
                const std::optional<Oid> own = TRY(find_routine(name));
                if (own) return *own;
                const std::string last = TRY(split(name.substr(0, name.find('(')))).back();
                if (name.find('(') == name.npos) return find_function(name, last, std::nullopt);
                return find_function(name, last, TRY(types_in_brackets(name)));
            }
            case type_oid::kRegrole: {
                std::vector<std::string> parts = TRY(split(name, NameKind::kAlone));
                if (const RoleDescriptor* role = session_.catalog().find_role(parts.back()))
                    return role->oid;
                return error(SqlState::kUndefinedObject, "role \"{}\" does not exist",
                             parts.back());
            }
            case type_oid::kRegnamespace: {
                std::vector<std::string> parts = TRY(split(name, NameKind::kAlone));
                if (const SchemaDescriptor* schema = session_.catalog().find_schema(parts.back()))
                    return schema->oid;
                return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist",
                             parts.back());
            }
            case fts::kRegconfig:
            case fts::kRegdictionary:
                return get_text_search_object(type, TRY(split(name)), session_.catalog(),
                                              session_.search_path());
            case type_oid::kRegoper:
            case kRegoperator:
                return find_operator(name);
            case kRegcollation:
                return find_collation_named(name);
            default:
                return not_supported(fmt::format("the name \"{}\" as an object identifier", name));
        }
    }

  private:
    Result<std::vector<std::string>> split(std::string_view text,
                                           NameKind what = NameKind::kInSchema) {
        std::vector<std::string> parts = TRY(split_name(text, what, session_.database_name()));
        if (parts.size() < 2) return parts;
        std::string& schema = parts[parts.size() - 2];
        TRY(require_schema_usage(schema, session_));
        if (schema == "pg_temp") schema = session_.temporary_schema_name();
        return parts;
    }
    std::string quoted(std::string_view name) const {
        return quoted_name(name, session_.format().quotes_all_names);
    }
    /// Returns the argument types in text such as "f(integer, text)". NONE yields kInvalidOid.
    Result<std::vector<Oid>> types_in_brackets(std::string_view text) {
        const std::size_t open = text.find('(');
        std::vector<Oid> types;
        std::string_view list = text.substr(open + 1, text.rfind(')') - open - 1);
        while (!list.empty()) {
            const std::size_t comma = std::min(list.find(','), list.size());
            std::string_view type = list.substr(0, comma);
            while (type.starts_with(' ')) type.remove_prefix(1);
            types.push_back(type == "NONE" || type == "none" ? kInvalidOid
                                                             : TRY(find_type_named(type)));
            list.remove_prefix(std::min(list.size(), comma + 1));
        }
        return types;
    }

    Result<Oid> find_operator(std::string_view text) {
        const std::size_t open = text.find('(');
        const std::vector<std::string> parts = TRY(split(text.substr(0, open)));
        const RoutineScope scope{session_.catalog(), session_.search_path()};
        std::vector<const OperatorSpec*> found =
            scope.operators(parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
        if (open != std::string_view::npos) {
            const std::vector<Oid> types = TRY(types_in_brackets(text));
            std::erase_if(found, [&](const OperatorSpec* spec) {
                return types != std::vector{spec->left, spec->right};
            });
        }
        if (found.empty())
            return error(SqlState::kUndefinedFunction, "operator does not exist: {}", text);
        if (found.size() > 1)
            return error(SqlState::kAmbiguousFunction, "more than one operator named {}", text);
        return found[0]->oid;
    }

    std::string collation_name(Oid oid) {
        if (const auto own = session_.catalog().objects<CollationDescriptor>().find(oid))
            return shown_names(session_).collation(own->key());
        const auto built_in = std::ranges::find(all_collations(), oid, &Collation::oid);
        return built_in == all_collations().end() ? std::string()
                                                  : shown_names(session_).collation(built_in->name);
    }
    Result<Oid> find_collation_named(std::string_view text) {
        const std::vector<std::string> parts = TRY(split(text));
        const Catalog& catalog = session_.catalog();
        const SchemaDescriptor* schema =
            parts.size() > 1 ? catalog.find_schema(parts[parts.size() - 2]) : nullptr;
        const auto own = parts.size() == 1 ? find_on_path<CollationDescriptor>(
                                                 parts.back(), session_.search_path(), catalog)
                                           : catalog.objects<CollationDescriptor>().find(
                                                 schema ? schema->oid : kInvalidOid, parts.back());
        if (own) return own->oid;
        if (const Collation* built_in = find_built_in_collation(parts.back());
            built_in && (parts.size() == 1 || (schema && schema->oid == kPgCatalogSchema)))
            return built_in->oid;
        return error(SqlState::kUndefinedObject,
                     "collation \"{}\" for encoding \"UTF8\" does not exist",
                     fmt::join(parts, "."));
    }

    /// Finds a user-defined routine. Returns nullopt if none matches.
    Result<std::optional<Oid>> find_routine(std::string_view text) {
        const std::size_t open = text.find('(');
        const std::vector<std::string> parts = TRY(split(text.substr(0, open)));
        const RoutineScope scope{session_.catalog(), session_.search_path()};
        std::vector<RoutinePtr> found = scope.named(
            parts.size() > 1 ? std::string_view(parts[parts.size() - 2]) : std::string_view(),
            parts.back());
        if (open != std::string_view::npos) {
            const std::vector<Oid> types = TRY(types_in_brackets(text));
            std::erase_if(found, [&](const RoutinePtr& routine) {
                return routine->descriptor.input_types() != types;
            });
        }
        if (found.empty()) return std::optional<Oid>();
        if (found.size() > 1)
            return error(SqlState::kAmbiguousFunction, "more than one function named \"{}\"", text);
        return std::optional(found[0]->descriptor.oid);
    }

    Result<Oid> find_type_named(std::string_view text) {
        std::string_view name = text;
        bool is_array = name.ends_with("[]");
        if (is_array) name.remove_suffix(2);
        if (name.starts_with("pg_catalog.")) name.remove_prefix(11);
        name = name.substr(0, name.find('('));
        std::string wanted;
        for (char c : name) {
            if (c != '"') wanted += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        }
        for (const TypeInfo* type : all_types()) {
            if (type->name != wanted && type->sql_name != wanted && alias_of(wanted) != type->name)
                continue;
            return is_array ? type->array : type->oid;
        }
        const auto syntax = Parser().parse_type_name(text);
        if (syntax.ok()) {
            BindEnvironment environment = session_.bind_environment();
            ParameterTypes parameters;
            Result<Type> found = Binder(environment, parameters).bind_type_name(**syntax);
            if (found.ok()) return found->oid;
            if (found.error().state() == SqlState::kInsufficientPrivilege)
                return found.take_error().at(-1);
        }
        return error(SqlState::kUndefinedObject, "type \"{}\" does not exist", text);
    }

    static std::string_view alias_of(std::string_view name) {
        if (name == "int") return "int4";
        if (name == "decimal") return "numeric";
        if (name == "float") return "float8";
        return {};
    }

    CatalogView& session_;
};

}  // namespace

std::unique_ptr<ObjectNames> make_object_names(CatalogView& session) {
    return std::make_unique<SessionNames>(session);
}

const Signature* function_signature_of(Oid oid) {
    const BuiltInFunction* function = find_built_in_function(oid);
    return function ? function->signature : nullptr;
}

std::string function_name(Oid oid) {
    if (const TypeFunction* known = find_type_function(oid)) return std::string(known->name);
    const Signature* signature = function_signature_of(oid);
    return signature ? std::string(signature->name) : std::string();
}

std::string function_signature(Oid oid) {
    const Signature* signature = function_signature_of(oid);
    Signature of_type;
    if (const TypeFunction* known = signature ? nullptr : find_type_function(oid)) {
        of_type.name = known->name;
        std::istringstream numbers{std::string(known->arguments)};
        for (Oid type = kInvalidOid; numbers >> type;) of_type.arguments.push_back(type);
        signature = &of_type;
    }
    if (!signature) return {};
    std::string text(signature->name);
    text += '(';
    for (Oid argument : signature->arguments) {
        if (text.back() != '(') text += ',';
        text += format_type({argument});
    }
    return text + ")";
}

}  // namespace aerolith
