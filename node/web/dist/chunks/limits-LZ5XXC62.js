import{b as r,c as m,d as p,e as t,f as e}from"./chunk-VBQNHA4U.js";import"./chunk-H5D5BFF6.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
