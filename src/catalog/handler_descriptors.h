#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

// Objects that PostgreSQL defines by C functions. Only the built-in functions exist here, so each object behaves like
// the built-in one with the same functions. A `kClass` identifies its kind in storage keys; never change it.
namespace aerolith {

struct AccessMethodDescriptor : ObjectHead {
    static constexpr char kClass = 'A';
    static constexpr Oid kCatalog = 2601;  // pg_am
    static constexpr std::string_view kWords = "access method";

    Oid handler = kInvalidOid;
    bool is_for_tables = false;

    static bool is_built_in(std::string_view name);
    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) { STORED_FIELD(handler), STORED_FIELD(is_for_tables); }
};

/// A language whose routines are written in PL/pgSQL.
struct LanguageDescriptor : ObjectHead {
    static constexpr char kClass = 'G';
    static constexpr Oid kCatalog = 2612;  // pg_language
    static constexpr std::string_view kWords = "language";

    Oid handler = kInvalidOid;
    Oid inline_handler = kInvalidOid;  ///< required by DO
    Oid validator = kInvalidOid;       ///< makes CREATE FUNCTION check the body
    bool is_trusted = false;           ///< whether the USAGE privilege suffices to write code in it

    static bool is_built_in(std::string_view name);
    std::vector<Oid> needs() const { return {handler, inline_handler, validator}; }
    void visit_oids(auto&& visit) { visit(handler, inline_handler, validator); }
    void map_fields(auto& mapper) {
        STORED_FIELD(handler), STORED_FIELD(inline_handler), STORED_FIELD(validator);
        STORED_FIELD(is_trusted);
    }
};

struct TextParserDescriptor : ObjectHead {
    static constexpr char kClass = 'J';
    static constexpr Oid kCatalog = 3601;  // pg_ts_parser
    static constexpr std::string_view kWords = "text search parser";

    bool has_headline = false;

    static bool is_built_in(std::string_view name) { return name == "default"; }
    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) { STORED_FIELD(has_headline); }
};

struct TextTemplateDescriptor : ObjectHead {
    static constexpr char kClass = 'K';
    static constexpr Oid kCatalog = 3764;  // pg_ts_template
    static constexpr std::string_view kWords = "text search template";

    Oid kind = kInvalidOid;  ///< the fts::Template with the same functions
    bool has_init = false;   ///< required by dictionaries

    static bool is_built_in(std::string_view name);
    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) { STORED_FIELD(kind), STORED_FIELD(has_init); }
};

}  // namespace aerolith
