import{c as r,d as m,e as p,f as t,g as e}from"./chunk-DZC2QMFV.js";import"./chunk-YHW4J35M.js";import"./chunk-3B5V2775.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
