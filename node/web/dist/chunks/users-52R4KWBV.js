import{c as r,d as m,e as p,f as t,g as e}from"./chunk-Y4XS3VXX.js";import"./chunk-SUYIL6D5.js";import"./chunk-BVBO3SNP.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
