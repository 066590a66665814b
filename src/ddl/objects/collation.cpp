#include "parser/ast/collation.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "functions/text/text_functions.h"

// CREATE and ALTER COLLATION.
namespace aerolith {
namespace {

const Collation* built_in_collation_named(const ast::ObjectName& written) {
    const ast::RelationName name = relation_name(written);
    return name.schema.empty() || name.schema == "pg_catalog" ? find_built_in_collation(name.name)
                                                              : nullptr;
}

Error missing_collation(const ObjectLookup& lookup) {
    if (built_in_collation_named(lookup.reference.name))
        return not_supported("changing a built-in collation");
    return no_such_collation(written_name(lookup.reference.name));
}

Status drop_missing_collation(const ObjectLookup& lookup, bool if_exists) {
    if (!if_exists || built_in_collation_named(lookup.reference.name))
        return missing_collation(lookup);
    skip_notice(lookup.kind.words, written_name(lookup.reference.name), lookup.context);
    return {};
}

/// Returns the version of an ICU collation as PostgreSQL prints it, or an empty string for the provider libc.
std::string provider_version(const CollationDescriptor& collation) {
    if (collation.provider != 'i') return {};
    std::string version =
        collation_version({kInvalidOid, "", collation.rules.substr(collation.rules.find(':') + 1)});
    while (version.ends_with(".0")) version.resize(version.size() - 2);
    return version;
}

Status copy_collation(const ast::ObjectReference& source, CollationDescriptor& copy,
                      StatementContext& context) {
    if (const auto found = TRY(find_object(ast::ObjectType::kCollation, source, context))) {
        const auto model = context.catalog().objects<CollationDescriptor>().find(found->head.oid);
        copy.provider = model->provider;
        copy.locale = model->locale;
        return {};
    }
    const Collation* model = built_in_collation_named(source.name);
    if (!model) return no_such_collation(written_name(source.name));
    if (model->provider == 'd')
        return Error(SqlState::kInvalidObjectDefinition, "collation \"default\" cannot be copied");
    copy.provider = model->provider;
    copy.locale = model->provider == 'i'       ? model->locale
                  : model->name == "ucs_basic" ? "C"
                                               : model->name;
    return {};
}

using CollationOptions = std::map<std::string_view, const ast::Option*>;

Result<CollationOptions> index_collation_options(ast::List<ast::Option> options) {
    constexpr std::string_view kKnown[] = {"from",     "locale",        "lc_collate", "lc_ctype",
                                           "provider", "deterministic", "version"};
    const auto conflict = [] {
        return Error(SqlState::kSyntaxError, "conflicting or redundant options");
    };
    CollationOptions given;
    for (const ast::Option& option : options) {
        if (option.name == "rules")
            return not_supported("a collation with custom rules", option.location);
        if (std::ranges::count(kKnown, option.name) == 0)
            return error(SqlState::kSyntaxError, "collation attribute \"{}\" not recognized",
                         option.name)
                .at(option.location);
        if (!given.emplace(option.name, &option).second) return conflict().at(option.location);
    }
    if (given.contains("locale") && (given.contains("lc_collate") || given.contains("lc_ctype")))
        return conflict().detail(
            "LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
    if (given.contains("from") && given.size() > 1)
        return conflict().detail("FROM cannot be specified together with any other options.");
    return given;
}

Status read_collation_options(ast::List<ast::Option> options, CollationDescriptor& collation,
                              StatementContext& context) {
    const CollationOptions given = TRY(index_collation_options(options));
    const auto value = [&](std::string_view name) -> Result<std::string> {
        if (given.contains(name)) return option_value(*given.at(name));
        return error(SqlState::kInvalidObjectDefinition, "parameter \"{}\" must be specified",
                     name);
    };
    if (given.contains("from")) {
        const QualifiedName name = TRY(option_name(*given.at("from")));
        const std::string_view parts[] = {name.schema, name.name};
        ast::ObjectReference source;
        source.name.parts = std::span(parts).subspan(name.schema.empty() ? 1 : 0);
        return copy_collation(source, collation, context);
    }
    if (given.contains("provider")) {
        const std::string written = TRY(value("provider"));
        std::string provider;
        upper_text(written, provider);
        if (provider != "ICU" && provider != "LIBC")
            return error(SqlState::kInvalidObjectDefinition, "unrecognized collation provider: {}",
                         written);
        collation.provider = provider == "ICU" ? 'i' : 'c';
    }
    if (collation.provider == 'i' || given.contains("locale")) {
        collation.locale = TRY(value("locale"));
    } else {
        collation.locale = TRY(value("lc_collate"));
        const std::string ctype = TRY(value("lc_ctype")),
                          rules = TRY(collation_rules('c', collation.locale));
        if (rules != TRY(collation_rules('c', ctype)))
            return not_supported("a collation whose LC_COLLATE and LC_CTYPE differ");
    }
    if (given.contains("version")) collation.version = TRY(value("version"));
    if (!given.contains("deterministic") || TRY(option_boolean(*given.at("deterministic"))))
        return {};
    if (collation.provider != 'i')
        return Error(SqlState::kFeatureNotSupported,
                     "nondeterministic collations not supported with this provider");
    return not_supported("a nondeterministic collation")
        .hint("For case-insensitive comparisons, use the type citext or an index on lower().");
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<CollationDescriptor>) {
    return {{ast::ObjectType::kCollation, "COLLATION", CollationDescriptor::kWords,
             find_in_schema<CollationDescriptor>, missing_collation, drop_missing_collation}};
}

Result<std::string> execute_create_collation(const ast::Statement& syntax,
                                             StatementContext& context) {
    const auto& statement = syntax.as<ast::CreateCollationStatement>();
    CollationDescriptor collation;
    collation.schema = TRY(creation_schema(relation_name(statement.name), context));
    collation.name = statement.name.base();
    collation.owner = context.current_role();
    TRY(statement.options.empty() ? copy_collation(statement.source, collation, context)
                                  : read_collation_options(statement.options, collation, context));
    collation.rules = TRY(collation_rules(collation.provider, collation.locale));
    if (collation.version.empty()) collation.version = provider_version(collation);
    if (!TRY(put_new_object(collation, context)))
        TRY(report_existing(collation.kWords, collation.name, statement.if_not_exists, context));
    return std::string("CREATE COLLATION");
}

Result<std::string> execute_alter_collation(const ast::Statement& syntax,
                                            StatementContext& context) {
    const SchemaObject object = TRY(get_object(
        ast::ObjectType::kCollation, syntax.as<ast::AlterCollationStatement>().object, context));
    TRY(require_owner(object, context));
    CollationDescriptor changed =
        *context.catalog().objects<CollationDescriptor>().find(object.head.oid);
    const std::string old = std::exchange(changed.version, provider_version(changed));
    context.notice(Severity::kNotice,
                   old == changed.version
                       ? "version has not changed"
                       : fmt::format("changing version from {} to {}", old, changed.version));
    TRY(context.store().put(changed));
    TRY(context.catalog_changed());
    return alter_tag(ast::ObjectType::kCollation);
}

}  // namespace aerolith
