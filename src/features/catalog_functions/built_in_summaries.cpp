#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "features/catalog_functions/built_in_objects.h"
#include "functions/full_text/dictionaries/templates.h"
#include "functions/registry.h"
#include "types/text/collation.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

struct NamedSummary {
    std::string_view name, text;
};

constexpr NamedSummary kTypeSummaries[] = {
    {"bit", "Bit string of a fixed length."},
    {"bool", "True or false."},
    {"box", "Rectangle with sides parallel to the axes."},
    {"bpchar", "String that is padded with spaces to a fixed length."},
    {"bytea", "Sequence of bytes."},
    {"cidr", "IPv4 or IPv6 network."},
    {"circle", "Circle with a center and a radius."},
    {"date", "Calendar date."},
    {"float4", "32-bit floating-point number."},
    {"float8", "64-bit floating-point number."},
    {"inet", "IPv4 or IPv6 address with an optional prefix length."},
    {"int2", "Signed 16-bit integer."},
    {"int4", "Signed 32-bit integer."},
    {"int8", "Signed 64-bit integer."},
    {"interval", "Duration in months, days and microseconds."},
    {"json", "JSON document that keeps its original text."},
    {"jsonb", "Parsed JSON document that can be indexed."},
    {"jsonpath", "SQL/JSON path expression."},
    {"line", "Infinite line in a plane."},
    {"lseg", "Line segment in a plane."},
    {"macaddr", "6-byte MAC address."},
    {"macaddr8", "8-byte MAC address."},
    {"money", "Amount of currency with two decimal places."},
    {"name", "Identifier of at most 63 bytes."},
    {"numeric", "Exact decimal number."},
    {"oid", "Number that identifies a catalog object."},
    {"path", "Open or closed sequence of points."},
    {"point", "Point in a plane."},
    {"polygon", "Area enclosed by a sequence of points."},
    {"text", "String of any length."},
    {"time", "Time of day without a time zone."},
    {"timestamp", "Date and time without a time zone."},
    {"timestamptz", "Point in time, shown in the session's time zone."},
    {"timetz", "Time of day with a UTC offset."},
    {"tsquery", "Full-text search condition."},
    {"tsvector", "Lexemes of a document, for full-text search."},
    {"uuid", "128-bit universally unique identifier."},
    {"varbit", "Bit string with an optional length limit."},
    {"varchar", "String with an optional length limit."},
    {"xml", "XML document or fragment."},
};

constexpr std::pair<Oid, const char*> kMethodSummaries[] = {
    {2, "Stores the rows of a table in key order."},  // heap
    {3580,
     "Uses the zone maps of column segments for integers, dates and times. Otherwise stored as an "
     "ordered index."},                                        // brin
    {403, "Ordered index for equality, ranges and sorting."},  // btree
    {2742, "Inverted index for arrays, documents and text."},  // gin
    {783, "Index for ranges, networks, shapes and text."},     // gist
    {405, "Stored as an ordered index."},                      // hash
    {4000, "Index for ranges, networks and shapes."},          // spgist
};

constexpr NamedSummary kLanguageSummaries[] = {
    {"c", "Functions of the built-in extensions."},
    {"internal", "Functions that are compiled into the server."},
    {"model", "Functions that are trained by CREATE MODEL."},
    {"sql", "Routines that consist of SQL statements."},
};

constexpr NamedSummary kTemplateSummaries[] = {
    {"ispell", "Finds base forms with a word list and affix rules."},
    {"simple", "Converts words to lower case and removes stop words."},
    {"snowball", "Reduces words to their stems."},
    {"synonym", "Replaces single words from a list."},
    {"thesaurus", "Replaces phrases from a list."},
};

std::string summary_named(std::span<const NamedSummary> summaries, std::string_view name) {
    const auto found = std::ranges::find(summaries, name, &NamedSummary::name);
    return found == summaries.end() ? std::string() : std::string(found->text);
}

std::string_view function_summary(Oid object) {
    const Registry& registry = Registry::instance();
    if (const auto* found = registry.scalar(object)) return found->spec->summary;
    if (const auto* found = registry.aggregate(object)) return found->spec->summary;
    if (const auto* found = registry.set(object)) return found->spec->summary;
    for (const WindowFunction& function : registry.all_windows())
        if (function.spec->oid == object) return function.spec->summary;
    return {};
}

std::string text_search_summary(Oid object, std::string_view catalog_name) {
    for (const fts::Language& language : fts::languages()) {
        if (catalog_name == "pg_ts_config" && object == language.configuration)
            return fmt::format("Normalizes words with the dictionary {}.",
                               language.dictionary_name());
        if (catalog_name == "pg_ts_dict" && object == language.dictionary)
            return text_search_summary(fts::source_of(language).kind, "pg_ts_template");
    }
    for (const fts::Template* kind : fts::templates())
        if (catalog_name == "pg_ts_template" && object == kind->oid)
            return summary_named(kTemplateSummaries, kind->name);
    return {};
}

std::string collation_summary(Oid object) {
    const std::span<const Collation> all = all_collations();
    const auto found = std::ranges::find(all, object, &Collation::oid);
    if (found == all.end()) return {};
    if (found->name == "default") return "Sorts by the locale of the database.";
    if (found->locale.empty()) return "Sorts in byte order.";
    return fmt::format("Sorts by the ICU locale {}.", found->locale);
}

}  // namespace

std::string built_in_summary(Oid object, std::string_view catalog_name) {
    if (catalog_name == "pg_proc") return std::string(function_summary(object));
    if (catalog_name == "pg_collation") return collation_summary(object);
    if (catalog_name.starts_with("pg_ts_")) return text_search_summary(object, catalog_name);
    if (catalog_name == "pg_operator") {
        if (const OperatorSpec* found = Registry::instance().find_operator(object))
            return std::string(function_summary(found->function));
    } else if (catalog_name == "pg_type" && object < kFirstCatalogType) {
        if (const TypeInfo* type = find_type(object))
            return summary_named(kTypeSummaries, type->name);
    } else if (catalog_name == "pg_language") {
        if (const Language* language = find_language(object))
            return summary_named(kLanguageSummaries, language->name);
    } else if (catalog_name == "pg_am") {
        for (const auto& [method, text] : kMethodSummaries)
            if (method == object) return text;
    }
    return {};
}

}  // namespace aerolith
