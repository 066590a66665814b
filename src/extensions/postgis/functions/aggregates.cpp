// Aggregates, and the window functions that cluster geometries.

#include "extensions/postgis/functions/gathered_rows.h"
#include "extensions/postgis/functions/shared.h"
#include "extensions/postgis/model/distance.h"

namespace aerolith::postgis {
namespace {

void set_geometry(const OptionalGeometry& geometry, Vector& out, std::size_t row) {
    geometry ? out.set_value(row, stored_value(*geometry, out.type())) : out.set_null(row);
}

void finish_collect(const GatheredRows& rows, Vector& out, std::size_t row) {
    set_geometry(collect_all(rows.geometries()), out, row);
}
void finish_line(const GatheredRows& rows, Vector& out, std::size_t row) {
    set_geometry(make_line(rows.geometries()), out, row);
}

void finish_union(const GatheredRows& rows, Vector& out, std::size_t row) {
    Geos geos;
    set_geometry(unite_all(geos, rows.geometries(), rows.parameter<double>(0)), out, row);
}

void finish_polygonize(const GatheredRows& rows, Vector& out, std::size_t row) {
    Geos geos;
    set_geometry(polygonize(geos, rows.geometries()), out, row);
}

template <bool has_z>
struct ExtentState {
    void add(const VectorView* arguments, std::size_t row, Arena& arena) {
        const Stored value(arguments[0].get<std::string_view>(row));
        if (!value.is_empty())
            merge({{has_z ? *bounds_of(value.decode()) : value.box(), value.srid()}, true}, arena);
    }
    void merge(const ExtentState& other, Arena&) {
        if (!other.has_box) return;
        if (!std::exchange(has_box, true)) box = other.box;
        box.bounds.add(other.box.bounds.low);
        box.bounds.add(other.box.bounds.high);
        box.bounds.low.m = box.bounds.high.m = 0;
    }
    void finish(Vector& out, std::size_t row) const {
        has_box
            ? out.set(row,
                      Datum::of(std::string_view(reinterpret_cast<const char*>(&box), sizeof box)))
            : out.set_null(row);
    }
    void fields(auto& archive) {
        auto& [low, high] = box.bounds;
        archive(has_box, box.srid, low.x, low.y, low.z, high.x, high.y, high.z);
    }

    SpatialBox box;
    bool has_box = false;
};

/// The cluster of each geometry, numbered from 0 in the order of their first members. kNoCluster stands for NULL.
using Clusters = std::vector<std::int32_t>;
constexpr std::int32_t kNoCluster = std::numeric_limits<std::int32_t>::min();

/// Finds the geometries within a distance of another one, with an R-tree.
class Neighbours {
  public:
    Neighbours(const std::vector<Geometry>& all, double distance) : all_(all), distance_(distance) {
        if (!(distance >= 0)) fail("the distance must not be negative");
        for (const Geometry& geometry : all)
            if (!geometry.is_empty()) geos_.call(insert, tree_, box_around(geometry, 0), &geometry);
    }

    /// Includes `index` itself. Omits the geometries for which `is_wanted` returns false, without measuring them.
    std::vector<std::size_t> of(std::size_t index, auto is_wanted) {
        std::vector<const Geometry*> candidates;
        if (!all_[index].is_empty())
            geos_.call(query, tree_, box_around(all_[index], distance_), &candidates);
        std::vector<std::size_t> found;
        for (const Geometry* other : candidates) {
            const auto position = static_cast<std::size_t>(other - all_.data());
            if (!is_wanted(position)) continue;
            if (const auto span = shortest_span(all_[index], *other, distance_);
                span && span->distance <= distance_)
                found.push_back(position);
        }
        return found;
    }

  private:
    static bool insert(GEOSContextHandle_t context, GEOSSTRtree* tree, const GEOSGeometry* box,
                       const Geometry* item) {
        return GEOSSTRtree_insert_r(context, tree, box, const_cast<Geometry*>(item)), true;
    }
    static bool query(GEOSContextHandle_t context, GEOSSTRtree* tree, const GEOSGeometry* box,
                      std::vector<const Geometry*>* out) {
        const auto add = [](void* item, void* list) {
            static_cast<std::vector<const Geometry*>*>(list)->push_back(
                static_cast<Geometry*>(item));
        };
        return GEOSSTRtree_query_r(context, tree, box, add, out), true;
    }
    Geos::Shape box_around(const Geometry& geometry, double margin) {
        const auto [low, high] = bounds_of(geometry, true)->rounded();
        margin = std::min(margin, Geos::kMaxMagnitude / 2);
        return geos_.shape_of(Geometry().line(
            {{low.x - margin, low.y - margin}, {high.x + margin, high.y + margin}}));
    }

    const std::vector<Geometry>& all_;
    const double distance_;
    Geos geos_;
    Geos::Owned<GEOSSTRtree, GEOSSTRtree_destroy_r> tree_ =
        geos_.make<GEOSSTRtree_destroy_r>(GEOSSTRtree_create_r, 10u);
};

/// Ester, Kriegel, Sander and Xu, "A density-based algorithm for discovering clusters", 1996.
Clusters dbscan(const std::vector<Geometry>& all, double distance, std::size_t min_points) {
    Neighbours neighbours(all, distance);
    Clusters clusters(all.size(), kNoCluster);
    const auto is_core = [&](std::size_t index) {
        return min_points <= 1 ||
               neighbours.of(index, [](std::size_t) { return true; }).size() >= min_points;
    };
    std::int32_t count = 0;
    for (std::size_t first = 0; first < all.size(); ++first) {
        if (clusters[first] != kNoCluster || !is_core(first)) continue;
        clusters[first] = count;
        for (std::vector<std::size_t> cores{first}; !cores.empty();) {
            const std::size_t core = cores.back();
            cores.pop_back();
            for (const std::size_t member : neighbours.of(
                     core, [&](std::size_t index) { return clusters[index] == kNoCluster; })) {
                clusters[member] = count;
                if (is_core(member)) cores.push_back(member);
            }
        }
        ++count;
    }
    return clusters;
}

std::optional<std::vector<Geometry>> cluster_within(std::vector<Geometry> all,
                                                    OptionalReal distance) {
    if (all.empty()) return std::nullopt;
    const Clusters clusters = dbscan(all, distance.value_or(0), 1);
    std::vector<Geometry> collections;
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (clusters[i] == std::ssize(collections))
            collections.push_back(all[i].like(Kind::kCollection));
        collections[static_cast<std::size_t>(clusters[i])].parts.push_back(std::move(all[i]));
    }
    return collections;
}

void finish_clusters(const GatheredRows& rows, Vector& out, std::size_t row) {
    const auto collections = cluster_within(rows.geometries(), rows.parameter<double>(0));
    collections ? set_geometries(*collections, out, row) : out.set_null(row);
}

Clusters dbscan_window(const GatheredRows& rows) {
    const OptionalReal distance = rows.parameter<double>(0);
    const OptionalInt min_points = rows.parameter<std::int32_t>(1);
    if (!distance || min_points.value_or(-1) < 0)
        fail("the distance and the number of points must not be NULL or negative");
    Clusters clusters = dbscan(rows.geometries(), *distance, static_cast<std::size_t>(*min_points));
    for (std::size_t i = 0; const std::string_view value : rows.values())
        clusters[i] = value.empty() ? kNoCluster : clusters[i], ++i;
    return clusters;
}

/// Lloyd's algorithm, with each new center at the point that is farthest from the others. M is the weight.
class KMeans {
  public:
    explicit KMeans(Positions points) : points_(std::move(points)), clusters(points_.size()) {}

    void run(std::size_t min_count, double max_radius) {
        centers_ = {points_[0]};
        for (assign(); farthest_distance_ > 0 && centers_.size() < min_count; assign())
            centers_.push_back(farthest_);
        for (converge(); farthest_distance_ > max_radius && centers_.size() < points_.size();
             converge())
            centers_.push_back(farthest_);
    }

  private:
    /// Returns whether a point has changed its cluster.
    bool assign() {
        bool has_changed = false;
        farthest_distance_ = 0;
        for (std::size_t i = 0; i < points_.size(); ++i, work_.add(centers_.size())) {
            const auto nearest = std::ranges::min_element(
                centers_, {},
                [&](const Position& center) { return distance_xyz(center, points_[i]); });
            has_changed |=
                std::exchange(clusters[i], static_cast<std::int32_t>(nearest - centers_.begin())) !=
                nearest - centers_.begin();
            if (const double distance = distance_xyz(*nearest, points_[i]);
                distance > farthest_distance_)
                farthest_distance_ = distance, farthest_ = points_[i];
        }
        return has_changed;
    }

    void converge() {
        constexpr int kMaxIterations = 1000;
        assign();
        for (int iteration = 0; iteration == 0 || (assign() && iteration < kMaxIterations);
             ++iteration) {
            std::vector<double> weights(centers_.size());
            for (std::size_t i = 0; i < points_.size(); ++i) {
                const auto cluster = static_cast<std::size_t>(clusters[i]);
                centers_[cluster] = between(centers_[cluster], points_[i],
                                            points_[i].m / (weights[cluster] += points_[i].m));
            }
        }
    }

    const Positions points_;
    Positions centers_;
    Position farthest_;
    double farthest_distance_ = 0;
    WorkCounter work_;

  public:
    Clusters clusters;
};

Clusters kmeans_window(const GatheredRows& rows) {
    const std::vector<Geometry> all = rows.geometries();
    const std::int32_t count = rows.parameter<std::int32_t>(0).value_or(0);
    Clusters clusters(all.size(), count > 0 ? -1 : kNoCluster);  // for the empty geometries
    Geos geos;
    Positions points;
    for (const Geometry& geometry : all) {
        if (geometry.is_empty()) continue;
        const Bounds box = *bounds_of(geometry);

        const Geometry centroid =
            geometry.is(Kind::kPoint) ? geometry : geos.apply(GEOSGetCentroid_r, geometry);
        const Position* center = centroid.first() ? centroid.first() : &box.low;
        points.push_back({center->x, center->y, (box.low.z + box.high.z) / 2,
                          geometry.is(Kind::kPoint) && geometry.has_m ? center->m : 1});
        if (!(points.back().m > 0)) fail("the weight in M must be positive");
    }
    if (count <= 0 || points.empty()) return clusters;
    KMeans means(std::move(points));
    const double max_radius = rows.parameter<double>(1).value_or(0);
    means.run(static_cast<std::size_t>(count), max_radius > 0 ? max_radius : HUGE_VAL);
    for (std::size_t i = 0, next = 0; i < all.size(); ++i)
        if (!all[i].is_empty()) clusters[i] = means.clusters[next++];
    return clusters;
}

/// The state of a NativeFunction::kWindow that returns the cluster of each row.
struct ClusterWindow {
    struct Results {
        std::int32_t* clusters = nullptr;
        std::size_t count = 0, next = 0;
        Arena* arena = nullptr;
    };

    static Status update(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         std::byte* const* states, Arena& arena) {
        return caught([&] {
            for (std::size_t row = 0; row < count; ++row) {
                auto& state = state_in<ClusterWindow>(states[row]);
                if (!state.results)
                    state.results = new (arena.allocate(sizeof(Results))) Results{.arena = &arena};
                state.rows.add(arguments, row, true, arena);
            }
        });
    }

    template <Clusters (*compute)(const GatheredRows&)>
    static Status finish(EvalContext&, const std::byte* bytes, Vector& out, std::size_t row) {
        const auto& [rows, results] = state_in<ClusterWindow>(bytes);
        if (results && !results->clusters) {
            const Clusters clusters = TRY(
                caught([&state = state_in<ClusterWindow>(bytes)] { return compute(state.rows); }));
            results->clusters = static_cast<std::int32_t*>(
                results->arena->allocate(clusters.size() * sizeof(std::int32_t)));
            results->count = clusters.size();
            std::ranges::copy(clusters, results->clusters);
        }
        ASSERT(results && results->next < results->count);
        const std::int32_t cluster = results->clusters[results->next++];
        cluster == kNoCluster ? out.set_null(row) : out.set(row, Datum::of(cluster));
        return {};
    }

    GatheredRows rows;
    Results* results = nullptr;
};

template <Clusters (*compute)(const GatheredRows&)>
constexpr AggregateSpec kClusterCode = non_strict_aggregate(
    sequential_code<ClusterWindow>(ClusterWindow::update, ClusterWindow::finish<compute>));

constexpr Definition kAggregates[] = {
    gathering<finish_collect, true>("st_collect|st_memcollect(geometry) -> geometry"),
    gathering<finish_line, true>("st_makeline(geometry) -> geometry"),
    gathering<finish_union, false>("st_union(geometry; gridsize float8) -> geometry"),
    gathering<finish_union, false>("st_memunion(geometry) -> geometry"),
    gathering<finish_polygonize, true>("st_polygonize(geometry) -> geometry"),
    gathering<finish_clusters, true>("st_clusterintersecting(geometry) -> geometry[]"),
    gathering<finish_clusters, true>("st_clusterwithin(geometry, float8) -> geometry[]"),
    strict<cluster_within>("st_clusterintersecting(geometry[]) -> geometry[]"),
    strict<cluster_within>("st_clusterwithin(geometry[], float8) -> geometry[]"),
    {.declaration = "st_extent(geometry) -> box2d",
     .aggregate = &kAggregateCode<ExtentState<false>>},
    {.declaration = "st_3dextent(geometry) -> box3d",
     .aggregate = &kAggregateCode<ExtentState<true>>},
    {.declaration = "st_clusterdbscan(geometry, eps float8, minpoints int4) -> int4",
     .traits = NativeFunction::kWindow,
     .aggregate = &kClusterCode<dbscan_window>},
    {.declaration = "st_clusterkmeans(geom geometry, k int4; max_radius float8) -> int4",
     .traits = NativeFunction::kWindow,
     .aggregate = &kClusterCode<kmeans_window>},
};

}  // namespace

Definitions aggregates() {
    return kAggregates;
}

}  // namespace aerolith::postgis
