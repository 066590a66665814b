#include "session/names.h"

#include <fmt/ranges.h>

#include <optional>
#include <sstream>
#include <string_view>
#include <vector>

#include "catalog/built_in_access.h"
#include "catalog/object_lookup.h"
#include "catalog/text_search.h"
#include "common/result.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/catalog_view.h"
#include "functions/registry.h"
#include "functions/text/text_functions.h"
#include "functions/type_functions.h"
#include "parser/parser.h"
#include "planner/bind/binder.h"
#include "planner/bind/resolve.h"
#include "session/state/stored_text.h"
#include "types/text/collation.h"
#include "types/text/qualified_name.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr Oid kRegoperator = 2204, kRegcollation = 4191;

/// A built-in or user-defined function.
struct NamedFunction {
    Oid oid, schema;
    std::vector<Oid> arguments;
};

std::vector<NamedFunction> built_in_functions_named(std::string_view name) {
    std::vector<NamedFunction> found;
    const auto add = [&](auto functions) {
        for (const auto* function : functions) {
            const Oid oid = function->spec->oid;
            found.push_back(
                {oid, find_built_in_function(oid)->schema(), function->signature.arguments});
        }
    };
    const Registry& registry = Registry::instance();
    add(registry.scalars(name));
    add(registry.aggregates(name));
    add(registry.sets(name));
    add(registry.windows(name));
    if (const TypeFunction* known = found.empty() ? find_type_function(name) : nullptr)
        found.push_back({known->oid, kPgCatalogSchema, argument_types_of(*known)});
    return found;
}

/// The parts of a regprocedure or regoperator literal, such as "s.f(numeric(5,2), text)". They point into the literal.
struct SignatureText {
    std::string_view name;
    std::vector<std::string_view> types;
};

/// Returns the position of the first `wanted` outside of quotes and brackets, or the size of `text`.
std::size_t find_at_top_level(std::string_view text, char wanted) {
    bool is_quoted = false;
    int depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"') is_quoted = !is_quoted;
        if (is_quoted) continue;
        if (c == wanted && depth == 0) return at;
        depth += (c == '(' || c == '[') - (c == ')' || c == ']');
    }
    return text.size();
}

/// Splits a signature at the parentheses and commas that are neither quoted nor nested. Fails with 22P02.
Result<SignatureText> split_signature(std::string_view text) {
    constexpr std::size_t kMaxArguments = 100;
    const auto expected = [](std::string_view part) {
        return error(SqlState::kInvalidTextRepresentation, "expected a {}", part);
    };
    text = trim_spaces(text);
    const std::size_t open = find_at_top_level(text, '(');
    if (open == text.size()) return expected("left parenthesis");
    if (!text.ends_with(')')) return expected("right parenthesis");
    SignatureText signature{text.substr(0, open), {}};
    std::string_view list = trim_spaces(text.substr(open + 1, text.size() - open - 2));
    if (list.ends_with(',')) return expected("type name");
    while (!list.empty()) {
        if (signature.types.size() == kMaxArguments)
            return Error(SqlState::kTooManyArguments, "too many arguments");
        const std::size_t comma = find_at_top_level(list, ',');
        signature.types.push_back(trim_spaces(list.substr(0, comma)));
        list.remove_prefix(std::min(list.size(), comma + 1));
    }
    return signature;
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
                return unambiguous_function_name(object);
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
                                            : regoper_name(*spec);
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
            case type_oid::kRegprocedure:
                return find_function(name, type == type_oid::kRegprocedure);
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
                return get_text_search_object(type, TRY(split(name, NameKind::kInSchema, false)),
                                              session_.catalog(), session_.search_path());
            case type_oid::kRegoper:
            case kRegoperator:
                return find_operator(name, type == kRegoperator);
            case kRegcollation:
                return find_collation_named(name);
            default:
                return not_supported(fmt::format("the name \"{}\" as an object identifier", name));
        }
    }

  private:
    /// As in PostgreSQL, only a missing schema of a text search object is an error of its own.
    Result<std::vector<std::string>> split(std::string_view text,
                                           NameKind what = NameKind::kInSchema,
                                           bool may_lack_schema = true) {
        std::vector<std::string> parts = TRY(split_name(text, what, session_.database_name()));
        if (parts.size() < 2) return parts;
        std::string& schema = parts[parts.size() - 2];
        TRY(require_schema_usage(schema, session_));
        if (!may_lack_schema && schema != "pg_temp" && !session_.catalog().find_schema(schema))
            return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", schema);
        if (schema == "pg_temp") schema = session_.temporary_schema_name();
        return parts;
    }
    std::string quoted(std::string_view name) const {
        return quoted_name(name, session_.format().quotes_all_names);
    }
    /// NONE yields kInvalidOid.
    Result<std::vector<Oid>> argument_types(const SignatureText& signature) {
        std::vector<Oid> types;
        for (const std::string_view type : signature.types)
            types.push_back(equals_ignoring_case(type, "none") ? kInvalidOid
                                                               : TRY(find_type_named(type)));
        return types;
    }

    /// Qualifies the name unless it identifies the operator without its argument types.
    std::string regoper_name(const OperatorSpec& spec) {
        const Catalog& catalog = session_.catalog();
        if (RoutineScope{catalog, session_.search_path()}.operators("", spec.name).size() <= 1)
            return shown_names(session_).operator_name(spec);
        const auto own = catalog.operators().find(spec.oid);
        const SchemaDescriptor* schema =
            catalog.schema(own ? own->descriptor.schema : kPgCatalogSchema);
        return fmt::format("{}.{}", schema ? quoted_name(schema->name) : "", spec.name);
    }

    Result<Oid> find_operator(std::string_view text, bool has_types) {
        SignatureText signature{text, {}};
        if (has_types) signature = TRY(split_signature(text));
        if (signature.types.size() == 1)
            return Error(SqlState::kUndefinedParameter, "missing argument")
                .hint("Use NONE to denote the missing argument of a unary operator.");
        const std::vector<std::string> parts = TRY(split(signature.name));
        const RoutineScope scope{session_.catalog(), session_.search_path()};
        std::vector<const OperatorSpec*> found =
            scope.operators(parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
        if (has_types) {
            const std::vector<Oid> types = TRY(argument_types(signature));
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

    /// Returns the functions of `schema`. If it is empty, returns those in the search path that are not hidden.
    std::vector<NamedFunction> functions_named(std::string_view schema, std::string_view name) {
        const Catalog& catalog = session_.catalog();
        const auto& search_path = session_.search_path();
        std::vector<NamedFunction> all = built_in_functions_named(name), visible;
        for (const RoutinePtr& routine : RoutineScope{catalog, search_path}.named(schema, name)) {
            const FunctionDescriptor& function = routine->descriptor;
            all.push_back({function.oid, function.schema, function.input_types()});
        }
        std::vector<Oid> path;
        if (const SchemaDescriptor* named = catalog.find_schema(schema)) path = {named->oid};
        if (schema.empty()) {
            if (std::ranges::count(search_path, kPgCatalogSchema) == 0) path = {kPgCatalogSchema};
            path.insert(path.end(), search_path.begin(), search_path.end());
        }
        for (const Oid place : path)
            for (const NamedFunction& function : all)
                if (function.schema == place &&
                    std::ranges::count(visible, function.arguments, &NamedFunction::arguments) == 0)
                    visible.push_back(function);
        return visible;
    }

    Result<Oid> find_function(std::string_view text, bool has_types) {
        SignatureText signature{text, {}};
        if (has_types) signature = TRY(split_signature(text));
        const std::vector<Oid> types = TRY(argument_types(signature));
        const std::vector<std::string> parts = TRY(split(signature.name));
        std::vector<NamedFunction> found =
            functions_named(parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
        if (has_types)
            std::erase_if(found,
                          [&](const NamedFunction& each) { return each.arguments != types; });
        if (found.empty())
            return error(SqlState::kUndefinedFunction, "function \"{}\" does not exist", text);
        if (found.size() > 1)
            return error(SqlState::kAmbiguousFunction, "more than one function named \"{}\"", text);
        return found[0].oid;
    }

    /// Qualifies the name unless it alone identifies the function.
    std::string unambiguous_function_name(Oid oid) {
        const RoutinePtr routine = session_.catalog().routines().find(oid);
        const std::string name = routine ? routine->descriptor.name : function_name(oid);
        if (name.empty()) return {};
        const std::vector<NamedFunction> visible = functions_named("", name);
        const BuiltInFunction* built_in = find_built_in_function(oid);
        const SchemaDescriptor* schema =
            session_.catalog().schema(routine    ? routine->descriptor.schema
                                      : built_in ? built_in->schema()
                                                 : kPgCatalogSchema);
        if (!schema || (visible.size() == 1 && visible[0].oid == oid)) return quoted(name);
        return quoted(schema->name) + "." + quoted(name);
    }

    Result<Oid> find_type_named(std::string_view text) {
        // Most built-in names need no parser. Without quotes, these two are key words.
        if (const TypeInfo* type = find_type_by_name(text); type && text != "char" && text != "any")
            return type->oid;
        const std::string invalid = fmt::format("invalid type name \"{}\"", text);
        if (trim_spaces(text).empty()) return Error(SqlState::kSyntaxError, invalid);
        auto syntax = Parser().parse_type_name(text);
        if (!syntax.ok()) return syntax.take_error().context(invalid).at(-1);
        BindEnvironment environment = session_.bind_environment();
        ParameterTypes parameters;
        Result<Type> found = Binder(environment, parameters).bind_type_name(**syntax);
        if (!found.ok()) return found.take_error().at(-1);
        return found->oid;
    }

    CatalogView& session_;
};

}  // namespace

std::unique_ptr<ObjectNames> make_object_names(CatalogView& session) {
    return std::make_unique<SessionNames>(session);
}

std::vector<Oid> argument_types_of(const TypeFunction& function) {
    std::vector<Oid> types;
    std::istringstream numbers{std::string(function.arguments)};
    for (Oid type = kInvalidOid; numbers >> type;) types.push_back(type);
    return types;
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
        of_type.arguments = argument_types_of(*known);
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
