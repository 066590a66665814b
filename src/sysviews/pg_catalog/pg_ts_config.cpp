#include "catalog/catalog.h"
#include "functions/full_text/dictionaries/templates.h"
#include "functions/text/text_functions.h"
#include "functions/type_functions.h"
#include "session/system_view_context.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

ObjectHead built_in_head(Oid oid, std::string name) {
    return {oid, kPgCatalogSchema, std::move(name), kBootstrapRole};
}

std::vector<ConfigurationDescriptor> all_configurations(const Catalog& catalog) {
    std::vector<ConfigurationDescriptor> all;
    for (const fts::Language& language : fts::languages())
        all.push_back({built_in_head(language.configuration, std::string(language.name)),
                       fts::mappings_of(language)});
    for (const auto& [oid, own] : catalog.objects<ConfigurationDescriptor>()) all.push_back(*own);
    return all;
}

Status emit_dictionary(RowBuilder& row, const ObjectHead& head, const fts::DictionarySource& source,
                       Oid user_template = kInvalidOid) {
    row.set("oid", head.oid).set("dictname", head.name).set("dictnamespace", head.schema);
    row.set("dictowner", head.owner)
        .set("dicttemplate", user_template ? user_template : source.kind);
    std::string options;
    for (const fts::DictionaryOption& option : source.options) {
        options += (options.empty() ? "" : ", ") + quoted_name(option.name) + " = ";
        if (option.is_number)
            options += option.value;
        else
            quote_literal(option.value, options);
    }
    if (!options.empty()) row.set("dictinitoption", options);
    return row.emit();
}

}  // namespace

Status produce_pg_ts_config(SystemViewContext& context, RowBuilder& row) {
    for (const ConfigurationDescriptor& each : all_configurations(context.session.catalog())) {
        row.set("oid", each.oid).set("cfgname", each.name).set("cfgnamespace", each.schema);
        TRY(row.set("cfgowner", each.owner)
                .set("cfgparser", each.user_parser ? each.user_parser : fts::kDefaultParser)
                .emit());
    }
    return {};
}

Status produce_pg_ts_config_map(SystemViewContext& context, RowBuilder& row) {
    for (const ConfigurationDescriptor& each : all_configurations(context.session.catalog())) {
        std::map<fts::TokenKind, int> asked;
        for (const auto& [kind, dictionary] : each.mappings) {
            row.set("mapcfg", each.oid).set("maptokentype", static_cast<int>(kind));
            TRY(row.set("mapseqno", ++asked[kind]).set("mapdict", dictionary).emit());
        }
    }
    return {};
}

Status produce_pg_ts_dict(SystemViewContext& context, RowBuilder& row) {
    for (const fts::Language& language : fts::languages())
        TRY(emit_dictionary(row, built_in_head(language.dictionary, language.dictionary_name()),
                            fts::source_of(language)));
    for (const auto& [oid, own] : context.session.catalog().objects<UserDictionary>())
        TRY(emit_dictionary(row, own->descriptor, own->descriptor.source,
                            own->descriptor.user_template));
    return {};
}

Status produce_pg_ts_parser(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    const auto method = [](std::string_view name) { return find_type_function(name)->oid; };
    for (const auto& [oid, parser] : context.session.catalog().objects<TextParserDescriptor>()) {
        row.set("oid", oid).set("prsname", parser->name).set("prsnamespace", parser->schema);
        row.set("prsstart", method("prsd_start")).set("prstoken", method("prsd_nexttoken"));
        row.set("prsend", method("prsd_end")).set("prslextype", method("prsd_lextype"));
        row.set("prsheadline", parser->has_headline ? method("prsd_headline") : kInvalidOid);
        TRY(row.emit());
    }
    return {};
}

Status produce_pg_ts_template(SystemViewContext& context, RowBuilder& row) {
    const auto& extensions =
        context.session.catalog().databases().at(context.session.database())->extensions;
    for (const fts::Template* kind : fts::templates()) {
        if (!kind->extension.empty() &&
            std::ranges::count(extensions, kind->extension, &ExtensionDescriptor::name) == 0)
            continue;
        row.set("oid", kind->oid)
            .set("tmplname", kind->name)
            .set("tmplnamespace", kPgCatalogSchema);
        TRY(row.set("tmplinit", kind->init).set("tmpllexize", kind->lexize).emit());
    }
    for (const auto& [oid, each] : context.session.catalog().objects<TextTemplateDescriptor>()) {
        const fts::Template& kind =
            **std::ranges::find(fts::templates(), each->kind, &fts::Template::oid);
        row.set("oid", oid).set("tmplname", each->name).set("tmplnamespace", each->schema);
        row.set("tmplinit", each->has_init ? kind.init : kInvalidOid);
        TRY(row.set("tmpllexize", kind.lexize).emit());
    }
    return {};
}

}  // namespace aerolith
