#pragma once

namespace aerolith {

/// Registers the tables and views of the schemas pg_catalog, information_schema and aerolith. Must be called once per
/// process, before the first session starts.
void install_system_views();

}  // namespace aerolith
