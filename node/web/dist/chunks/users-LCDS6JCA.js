import{c as r,d as m,e as p,f as t,g as e}from"./chunk-HHTGOM7O.js";import"./chunk-Q3LFT2SC.js";import"./chunk-H5D5BFF6.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
