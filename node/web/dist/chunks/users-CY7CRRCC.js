import{c as r,d as m,e as p,f as t,g as e}from"./chunk-HRQAKQUD.js";import"./chunk-G2ZRFAWI.js";import"./chunk-FDP4WJMX.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
