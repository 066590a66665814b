#include "parser/ast/collation.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/locales.h"
#include "ddl/objects/object_kind.h"
#include "types/text/database_encoding.h"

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

Result<LocaleOptions> copy_collation(const ast::ObjectReference& source,
                                     StatementContext& context) {
    if (const auto found = TRY(find_object(ast::ObjectType::kCollation, source, context))) {
        const auto model = context.catalog().objects<CollationDescriptor>().find(found->head.oid);
        return LocaleOptions{model->provider, model->locale, model->ctype,
                             find_collation(model->key())->is_deterministic};
    }
    const Collation* model = built_in_collation_named(source.name);
    if (!model) return no_such_collation(written_name(source.name));
    if (model->provider == 'd')
        return Error(SqlState::kInvalidObjectDefinition, "collation \"default\" cannot be copied");
    return LocaleOptions{model->provider, built_in_locale(*model)};
}

using CollationOptions = std::map<std::string_view, const ast::Option*>;

Result<CollationOptions> index_collation_options(ast::List<ast::Option> options) {
    constexpr std::string_view kKnown[] = {"from",     "locale",        "lc_collate", "lc_ctype",
                                           "provider", "deterministic", "version",    "rules"};
    CollationOptions given;
    for (const ast::Option& option : options) {
        if (std::ranges::count(kKnown, option.name) == 0)
            return error(SqlState::kSyntaxError, "collation attribute \"{}\" not recognized",
                         option.name)
                .at(option.location);
        if (!given.emplace(option.name, &option).second)
            return conflicting_options().at(option.location);
    }
    if (given.contains("locale") && (given.contains("lc_collate") || given.contains("lc_ctype")))
        return conflicting_options().detail(
            "LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
    if (given.contains("from") && given.size() > 1)
        return conflicting_options().detail(
            "FROM cannot be specified together with any other options.");
    return given;
}

Result<LocaleOptions> read_collation_options(ast::List<ast::Option> options, std::string& version,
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
        return copy_collation(source, context);
    }
    LocaleOptions collation;
    if (given.contains("provider")) {
        const std::string written = TRY(value("provider"));
        const std::optional<char> provider = locale_provider_named(written);
        if (!provider)
            return error(SqlState::kInvalidObjectDefinition, "unrecognized collation provider: {}",
                         written);
        collation.provider = *provider;
    }
    if (collation.provider != 'c' || given.contains("locale")) {
        collation.locale = TRY(value("locale"));
    } else {
        collation.locale = TRY(value("lc_collate"));
        collation.ctype = TRY(value("lc_ctype"));
    }
    if (given.contains("version")) version = TRY(value("version"));
    if (given.contains("deterministic"))
        collation.is_deterministic = TRY(option_boolean(*given.at("deterministic")));
    if (!collation.is_deterministic && collation.provider != 'i')
        return Error(SqlState::kFeatureNotSupported,
                     "nondeterministic collations not supported with this provider");
    if (collation.provider == 'i') {
        const std::size_t end =
            std::min(collation.locale.find(kTailoringPrefix), collation.locale.size());
        collation.locale.replace(
            0, end, TRY(standard_icu_locale(collation.locale.substr(0, end), context)));
    }
    if (!given.contains("rules")) return collation;
    if (collation.provider != 'i')
        return Error(SqlState::kInvalidObjectDefinition,
                     "ICU rules cannot be specified unless locale provider is ICU");
    (collation.locale += kTailoringPrefix) += TRY(value("rules"));
    return collation;
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<CollationDescriptor>) {
    return {{ast::ObjectType::kCollation, "COLLATION", CollationDescriptor::kWords,
             find_in_schema<CollationDescriptor>, missing_collation, drop_missing_collation}};
}

Result<std::string> execute_create_collation(const ast::CreateCollationStatement& statement,
                                             StatementContext& context) {
    CollationDescriptor collation;
    collation.schema = TRY(creation_schema(relation_name(statement.name), context));
    collation.name = statement.name.base();
    collation.owner = context.current_role();
    const LocaleOptions options =
        TRY(statement.options.empty()
                ? copy_collation(statement.source, context)
                : read_collation_options(statement.options, collation.version, context));
    collation.provider = options.provider;
    collation.locale = options.locale;
    collation.ctype = options.ctype;
    collation.rules = TRY(collation_rules(options));
    if (options.provider == 'c' && database_encoding().number != Encoding::kSqlAscii) {
        TRY(check_locale_encoding("LC_CTYPE",
                                  options.ctype.empty() ? options.locale : options.ctype,
                                  database_encoding()));
        TRY(check_locale_encoding("LC_COLLATE", options.locale, database_encoding()));
    }
    if (collation.version.empty())
        collation.version = provider_version(*find_collation(":" + collation.rules));
    if (!TRY(put_new_object(collation, context)))
        TRY(report_existing(collation.kWords, collation.name, statement.if_not_exists, context));
    return std::string("CREATE COLLATION");
}

Result<std::string> execute_alter_collation(const ast::AlterCollationStatement& statement,
                                            StatementContext& context) {
    auto changed =
        TRY(get_owned<CollationDescriptor>(ast::ObjectType::kCollation, statement.object, context));
    refresh_version(changed.version, find_collation(changed.key()), context);
    TRY(context.save(changed));
    return alter_tag(ast::ObjectType::kCollation);
}

}  // namespace aerolith
