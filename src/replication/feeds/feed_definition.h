#pragma once

#include "catalog/catalog.h"
#include "catalog/descriptor_codec.h"
#include "storage/timestamp.h"

namespace aerolith {

/// The kind of a changefeed's job.
inline constexpr std::string_view kChangefeedJob = "CHANGEFEED";

/// A table of a changefeed. It stands for its partitions.
struct FeedTable {
    /// The table with its column list and row filter. It belongs to no publication.
    PublicationTableDescriptor rows;
    /// The topic and the key never change, so that all events of a row stay in order.
    std::string topic;
    std::vector<std::int16_t> key;

    template <class Archive>
    void fields(Archive& archive) {
        std::string encoded = encode_descriptor(rows);
        archive(encoded, topic, key);
        if constexpr (Archive::kReads) {
            auto decoded = decode_object<PublicationTableDescriptor>(encoded);
            if (!decoded.ok()) return archive.fail();
            rows = std::move(*decoded);
        }
    }
};

/// The task of a changefeed's job. This is an on-disk format.
struct FeedDefinition {
    std::string name;
    std::vector<FeedTable> tables;
    std::optional<std::string> sink;  ///< the URI with its secrets; nullopt for the SQL client
    std::string topic_prefix;
    std::int64_t resolved_millis = 0;  ///< the interval of resolved timestamps; 0 sends none
    std::optional<Timestamp> until;    ///< the feed ends after this timestamp

    void fields(auto& archive) {
        archive(name, tables, sink, topic_prefix, resolved_millis, until);
    }
};

/// The checkpoint of a changefeed. This is an on-disk format.
struct FeedProgress {
    Timestamp position;  ///< the sink has acknowledged all changes up to this timestamp
    /// The storage key at which the current scan continues, at `position`; nullopt if it is complete.
    std::optional<std::string> scan_from;
    Oid scan_table = kInvalidOid;  ///< the table of `scan_from`; those with lower OIDs are complete
    std::int64_t messages = 0;
    std::string error;  ///< why the last attempt failed
    std::vector<Oid>
        scan_only;  ///< the leaves that a scan after DDL covers; empty for the initial scan

    template <class Archive>
    void fields(Archive& archive) {
        archive(position, scan_from, scan_table, messages, error);
        if constexpr (Archive::kReads)
            if (archive.is_complete()) return;  // written by an earlier version
        archive(scan_only);
    }
};

}  // namespace aerolith
