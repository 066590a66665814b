#include "catalog/catalog.h"
#include "functions/full_text/analyzer.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_ts_config(SystemViewContext&, const VirtualTable::Emit& emit) {
    constexpr Oid kDefaultParser = 3722;
    RowBuilder row("pg_catalog", "pg_ts_config", emit);
    for (const fts::Language& language : fts::languages()) {
        row.set("oid", language.configuration)
            .set("cfgname", language.name)
            .set("cfgnamespace", kPgCatalogSchema);
        TRY(row.set("cfgowner", kBootstrapRole).set("cfgparser", kDefaultParser).emit());
    }
    return {};
}

Status produce_pg_ts_config_map(SystemViewContext&, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_ts_config_map", emit);
    for (const fts::Language& language : fts::languages()) {
        for (int kind = 1; kind <= static_cast<int>(fts::TokenKind::kEntity); ++kind) {
            const fts::Language* asked =
                dictionary_for(language, static_cast<fts::TokenKind>(kind));
            if (!asked) continue;
            row.set("mapcfg", language.configuration).set("maptokentype", kind);
            TRY(row.set("mapseqno", 1).set("mapdict", asked->dictionary).emit());
        }
    }
    return {};
}

Status produce_pg_ts_dict(SystemViewContext&, const VirtualTable::Emit& emit) {
    constexpr Oid kSimple = 3727, kSnowball = 13150;
    RowBuilder row("pg_catalog", "pg_ts_dict", emit);
    for (const fts::Language& language : fts::languages()) {
        row.set("oid", language.dictionary)
            .set("dictname", language.dictionary_name())
            .set("dictnamespace", kPgCatalogSchema);
        row.set("dictowner", kBootstrapRole)
            .set("dicttemplate", language.is_simple() ? kSimple : kSnowball);
        std::string options = fmt::format("language = '{}'", language.name);
        if (has_stop_words(language)) options += fmt::format(", stopwords = '{}'", language.name);
        if (!language.is_simple()) row.set("dictinitoption", options);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
