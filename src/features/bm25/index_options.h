#pragma once

#include "catalog/catalog.h"
#include "catalog/storage_parameter.h"

namespace aerolith {

class StatementContext;

inline constexpr std::string_view kBm25Method = "bm25";

/// The storage parameters of a bm25 index. Only `text_config` affects the stored data.
struct Bm25Options {
    /// The name of a built-in text search configuration, or the qualified and quoted name of another.
    std::string text_config;
    double k1 = 1.2, b = 0.75;
    bool has_fts5_idf = false;       ///< idf = 'fts5'
    bool shares_statistics = false;  ///< share_statistics

    static Bm25Options of(const IndexDescriptor& index);
    /// Returns the OID of the configuration. Fails with 42704 or 3F000 if it does not exist.
    Result<Oid> configuration(const Catalog& catalog) const;
};

std::vector<StorageParameter> bm25_parameters();

/// Implement the members of IndexKind.
Status accept_bm25_column(IndexColumn& column, const IndexDescriptor& index, std::string_view name,
                          StatementContext& context);
Status accept_bm25_options(IndexDescriptor& index, const IndexDescriptor* old,
                           StatementContext& context);

/// Fails with 2BP01 if a bm25 index names a text search configuration that exists `before` a statement, but no longer
/// `after` it.
Status check_bm25_configurations(const Catalog& before, const Catalog& after);

}  // namespace aerolith
