#pragma once

#include "api/live/watch.h"

namespace aerolith::api::live {

/// The parameters of a watch on a collection, as a client sends them.
struct CollectionWatch {
    std::string collection;
    std::string filter;  ///< MongoDB-style; empty for all documents
    std::string resume;

    /// Starts the watch; see Watch::open().
    Result<std::unique_ptr<Watch>> open(Gateway& gateway, const IdentityPtr& identity) const;
};

/// The members of an event of a collection, each as JSON text that points into the event.
struct DocumentChange {
    std::string_view version, id, document;
    std::string_view old_id = {};  ///< empty unless an update changed the id

    /// Returns nullopt for an event without a row.
    static std::optional<DocumentChange> of(const WatchEvent& event);
};

}  // namespace aerolith::api::live
