#pragma once

#include "api/schema/model.h"

namespace aerolith::api::schema {

/// Builds the result of model_of(), without the cache.
Result<ModelPtr> build_model(const Catalog& catalog, Oid database, Oid role,
                             std::span<const std::string> schemas);

}  // namespace aerolith::api::schema
