"""Lets a test run SQL in the pooled session of any client, through the REST API."""

SCHEMA = """
CREATE FUNCTION probe(query text, setup text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE result text;
BEGIN EXECUTE setup; EXECUTE 'SELECT ' || query INTO result; RETURN result; END $$"""
PATH = "/api/v1/rest/rpc/probe"


def probe(client, query="current_user", setup="SELECT", **options):
    """Runs `setup`, evaluates `query`, and returns the response."""
    return client.post(PATH, {"query": query, "setup": setup}, **options)


def value(*arguments, **options):
    """Returns the text of the value that probe() evaluates."""
    return probe(*arguments, **options).expect(200).json
