<?xml version="1.0" encoding="UTF-8"?>
<!-- What the suite orms installs from the package registry. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
	<modelVersion>4.0.0</modelVersion>
	<groupId>vecext</groupId>
	<artifactId>orms</artifactId>
	<version>1</version>
	<dependencies>
		<dependency>
			<groupId>org.postgresql</groupId>
			<artifactId>postgresql</artifactId>
			<version>42.7.15</version>
		</dependency>
	</dependencies>
</project>
