#pragma once

#include <string>
#include <vector>

#include "common/oid.h"
#include "common/tenant_registry.h"
#include "runtime/trace.h"
#include "storage/encoding/fields.h"
#include "types/format_settings.h"

namespace aerolith {

// The protocol between a query's coordinator and the nodes that run its plan fragments. A request is version(u8)
// kind(u8) followed by its fields in order. Never change or reuse a kind; changing fields requires a new version.
//
// Rows are pulled: a response holds at most about kAnswerBytes of rows and indicates whether more remain. This provides
// flow control. Unfetched rows stay on the node that produced them, in memory up to work_mem and on disk beyond. A
// fragment runs once per work unit (`part`): a scan range or a join partition. Several work units are in flight per
// node to keep it and the network busy.
//
// The input rows of a partitioned join stay on the nodes that produced them. The node that joins a partition fetches it
// from all of them.

enum class FragmentRequest : std::uint8_t {
    kOpen = 1,   ///< sends the plan and the state shared by its work units
    kRun = 2,    ///< runs the plan over one scan range or join partition
    kFetch = 3,  ///< fetches the next rows that a kRun has buffered
    kClose = 4,  ///< cancels the fragment's running work; has no response
    kFetchPartition = 5,
    kFetchKeys = 6,
    kTrace = 7,          ///< sets the parent trace span; has no response
    kSearchVectors = 8,  ///< belongs to no fragment; see vectors/vector_search.h
    kReadIndex = 9,      ///< belongs to no fragment; see index_reads.h
};

inline constexpr std::uint8_t kFragmentVersion = 8;
inline constexpr std::size_t kAnswerBytes = 1 << 20;

/// The work units (scan ranges or join partitions) of one join input whose output rows are stored on `node`.
struct ExchangeShare {
    std::uint64_t node = 0;
    std::vector<std::uint32_t> parts;
    void fields(auto& archive) { archive(node, parts); }
};
/// The locations of all rows of one input of a partitioned join.
struct ExchangeSide {
    std::uint64_t fragment = 0;
    std::vector<ExchangeShare> shares;
    void fields(auto& archive) { archive(fragment, shares); }
};

/// A session's format settings. The receiver finds `settings.time_zone` by its name.
struct SentFormat {
    FormatSettings settings;
    bool has_named_zone = false;
    void fields(auto& archive) {
        // The binding does not compile if a new setting is missing from it.
        auto& [date_style, date_order, interval_style, bytea_output, float_digits, array_nulls,
               quotes_names, xml_is_document, xml_is_hex, abbreviations, currency, zone_name, zone,
               offset, now] = settings;
        archive(date_style, date_order, interval_style, bytea_output, float_digits, array_nulls,
                quotes_names, xml_is_document, xml_is_hex, abbreviations, currency, zone_name,
                has_named_zone, offset, now);
    }
};

/// The runtime filter of a join that is not part of the fragment.
struct SentFilter {
    std::uint32_t scan = 0;  ///< position in divided_scans()
    std::uint32_t slot = 0;  ///< of the scan's output
    std::string filter;      ///< an encoded RuntimeFilter
    void fields(auto& archive) { archive(scan, slot, filter); }
};

struct OpenFragment {
    static constexpr FragmentRequest kKind = FragmentRequest::kOpen;
    std::uint64_t fragment = 0;  ///< unique id, assigned by the coordinator
    std::string view;            ///< from Transaction::export_view()
    Oid database = kInvalidOid;
    std::int32_t process_id = 0;  ///< of the coordinating session
    std::string plan;
    std::uint64_t row_bound = 0;  ///< limit on the rows of a work unit, unless the root aggregates
    std::string parameters;       ///< the statement's encoded parameter values
    std::vector<std::string> shipped;  ///< build-side rows of each join in the plan
    std::vector<SentFilter> filters;
    /// Locations of the left and right input rows, if the plan reads from a partitioned join.
    std::vector<ExchangeSide> sides;
    /// If the plan's root is an exchange (PhysicalExchange): an encoded Bloom filter (KeyFilter) that rows must pass to
    /// be kept. `filter_bytes` is the size of the filter to build from the keys of the kept rows.
    std::string partners;
    std::uint64_t filter_bytes = 0;
    std::uint64_t work_mem = 0;
    std::uint64_t hash_mem = 0;
    std::int64_t temp_file_limit = 0;  ///< in kB; negative: unlimited
    bool measures = false;             ///< collect statistics for EXPLAIN ANALYZE
    // Session state on which shipped expressions can depend.
    std::int64_t statement_time = 0;
    SentFormat format;

    void fields(auto& archive) {
        archive(fragment, view, database, process_id, plan, row_bound, parameters, shipped, filters,
                sides, partners, filter_bytes, work_mem, hash_mem, temp_file_limit, measures,
                statement_time, format);
    }
};

struct RunPart {
    static constexpr FragmentRequest kKind = FragmentRequest::kRun;
    std::uint64_t fragment = 0;
    std::uint32_t part = 0;  ///< number of the scan range or join partition to run
    std::string start, end;
    /// If set, the node opens the fragment first, and closes it after the last rows. That saves a round trip.
    std::optional<OpenFragment> open{};
    void fields(auto& archive) { archive(fragment, part, start, end, open); }
};

struct FetchRows {
    static constexpr FragmentRequest kKind = FragmentRequest::kFetch;
    std::uint64_t fragment = 0;
    std::uint32_t part = 0;
    void fields(auto& archive) { archive(fragment, part); }
};

/// Requests the rows of one join partition. May come from any node that runs a fragment of the same plan.
struct FetchPartition {
    static constexpr FragmentRequest kKind = FragmentRequest::kFetchPartition;
    std::uint64_t owner = 0;  ///< the coordinator node
    std::uint64_t fragment = 0;
    std::uint32_t partition = 0;
    std::vector<std::uint32_t> parts;
    std::uint64_t first_block = 0;  ///< `next_block` of the previous response
    void fields(auto& archive) { archive(owner, fragment, partition, parts, first_block); }
};
struct PartitionRows {
    std::uint64_t next_block = 0;  ///< 0: no more rows
    std::string rows;              ///< encode_rows() batches; the key is the last column
    void fields(auto& archive) { archive(next_block, rows); }
};

/// Requests the Bloom filter over the join keys of the rows that a fragment has partitioned and kept on its node. The
/// response is FetchKeysResponse.
struct FetchKeys {
    static constexpr FragmentRequest kKind = FragmentRequest::kFetchKeys;
    std::uint64_t fragment = 0;
    void fields(auto& archive) { archive(fragment); }
};
struct FetchKeysResponse {
    std::string filter;  ///< an encoded KeyFilter
    void fields(auto& archive) { archive(filter); }
};

struct CloseFragment {
    static constexpr FragmentRequest kKind = FragmentRequest::kClose;
    std::uint64_t fragment = 0;
    void fields(auto& archive) { archive(fragment); }
};

struct TraceFragment {
    static constexpr FragmentRequest kKind = FragmentRequest::kTrace;
    std::uint64_t fragment = 0;
    TraceContext parent;
    void fields(auto& archive) { archive(fragment, parent); }
};

/// EXPLAIN ANALYZE statistics of one plan node for one work unit (scan range or join partition).
struct NodeMeasurement {
    std::uint64_t rows = 0, loops = 0;
    std::int64_t nanoseconds = 0, first_row_nanoseconds = 0;
    void fields(auto& archive) { archive(rows, loops, nanoseconds, first_row_nanoseconds); }
};

/// The response to kRun and kFetch.
struct PartRows {
    bool last = false;
    std::string rows;              ///< encode_rows() batches
    std::uint64_t kept = 0;        ///< number of rows partitioned for a join and kept on the node
    std::int64_t nanoseconds = 0;  ///< run time of the work unit; only for kRun
    std::vector<NodeMeasurement> measurements;  ///< one per plan node, in pre-order; only if `last`
    void fields(auto& archive) { archive(last, rows, kept, nanoseconds, measurements); }
};

/// Encodes a request, whose work is charged to the tenant of the calling thread.
template <class Request>
std::string encode_fragment_request(const Request& request) {
    return encode_fields(kFragmentVersion, Request::kKind, id_of_tenant(running_tenant()), request);
}

}  // namespace aerolith
