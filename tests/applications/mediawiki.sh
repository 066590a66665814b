# Wikipedia's software: its installer, edits, and the search that triggers and a GIN index keep.
# With an address as its argument it serves the wiki there instead of checking it.
. "$(dirname "$0")/support.sh"
wiki=$(unpack 1.39. mediawiki mediawiki-classes)/usr/share/mediawiki
address=${1:-127.0.0.1}
password=$(head -c 9 /dev/urandom | base64)
php "$wiki/maintenance/install.php" --dbtype postgres --dbserver "$PGHOST" --dbport "$PGPORT" --dbname "$PGDATABASE" \
    --dbuser "$PGUSER" --confpath "$scratch" --server "http://$address" --scriptpath '' --skins Vector \
    --pass "$password" AerolithWiki Admin
export MW_CONFIG_FILE=$scratch/LocalSettings.php
echo "\$wgCacheDirectory = '$scratch';" >>"$MW_CONFIG_FILE"
maintain() { php "$wiki/maintenance/$1.php" "${@:2}"; }

echo 'A stony meteorite.' | maintain edit Aerolith
echo 'A stony meteorite, which has [[Fall|fallen]] from the sky.' | maintain edit Aerolith
maintain runJobs
if [[ $# -gt 0 ]]; then
    echo "The wiki is at http://$address, for the user Admin with the password $password. Stop with Ctrl-C."
    php -q -S "$address" -t "$wiki"
    exit
fi
maintain update --quick
expect 'A stony meteorite, which has [[Fall|fallen]] from the sky.' "$(maintain getText Aerolith)"
expect Aerolith "$(maintain eval <<<'foreach (MediaWiki\MediaWikiServices::getInstance()->newSearchEngine()->searchText("meteorites")->extractTitles() as $title) echo $title;')"
